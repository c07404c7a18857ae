package io.weft.simulator.fleet.checks;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.dns.ChangeDns;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.routes.RouteCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.vxlan.desired.Bandwidth;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The DNS records, default limits and declared routes that clients were granted. It replays the log
 * without the registry's rules, so a command that succeeds and has no effect is found too.
 */
final class RequestedSettings {
  private final Set<Blob> applied = new LinkedHashSet<>();
  private final Map<String, Map<String, Set<String>>> records = new TreeMap<>();
  private final Map<String, Bandwidth> limits = new TreeMap<>();
  private final Map<ResourceId, DeclaredRoute> routes = new LinkedHashMap<>();

  /** Takes each log entry at its first commit. */
  void committed(byte[] command, byte[] result) {
    try {
      RegistryCodec.Envelope entry = RegistryCodec.decode(command);
      // A retry gets the first attempt's result, and is not applied again.
      if (ResultCodec.decode(result) instanceof CommandResult.Done && applied.add(entry.key())) {
        apply(entry.command());
      }
    } catch (MalformedRegistryException e) {
      throw new IllegalStateException("cannot decode a locally encoded command", e);
    }
  }

  private void apply(RegistryCommand command) {
    switch (command) {
      case Batch batch -> batch.steps().forEach(this::apply);
      case ChangeDns change -> change(change.action(), change.records());
      case NetworkCommands.UpdateNetwork update ->
          limits.put(update.name(), update.settings().bandwidth());
      case RouteCommands.PutRoute put -> routes.put(put.route().id(), put.route());
      case RouteCommands.RemoveRoute remove -> routes.remove(remove.id());
      case NetworkCommands.RemoveNetwork(String network) -> {
        records.remove(network);
        limits.remove(network);
        routes.values().removeIf(route -> route.network().equals(network));
      }
      default -> {}
    }
  }

  private void change(ChangeDns.Action action, DnsRecordSet set) {
    Set<String> addresses =
        records
            .computeIfAbsent(set.network(), _ -> new TreeMap<>())
            .computeIfAbsent(set.name(), _ -> new TreeSet<>());
    if (action == ChangeDns.Action.SET || set.values().isEmpty()) {
      addresses.clear();
    }
    if (action == ChangeDns.Action.REMOVE) {
      set.values().forEach(addresses::remove);
    } else {
      addresses.addAll(set.values());
    }
  }

  /** A network's addresses by custom name. A removed name stays, with none. */
  Map<String, Set<String>> records(String network) {
    return records.getOrDefault(network, Map.of());
  }

  Bandwidth limits(String network) {
    return limits.getOrDefault(network, Bandwidth.UNLIMITED);
  }

  Collection<DeclaredRoute> routes() {
    return routes.values();
  }
}
