package io.weft.simulator.fleet.checks;

import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.names.NameController;
import io.weft.overlay.dns.CustomNames;
import io.weft.overlay.dns.Lookup;
import io.weft.overlay.dns.Preferences;
import io.weft.overlay.dns.QueryType;
import io.weft.overlay.dns.Zone;
import io.weft.overlay.dns.ZoneRecord;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.records.EndpointRecord;
import io.weft.simulator.fleet.model.Findings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Checks DNS zones that are maintained as an agent's are: rebuilt when the revision changes. */
final class DnsChecker {
  private final Map<Integer, Snapshot> snapshots = new TreeMap<>();
  private final Findings findings;

  DnsChecker(Findings findings) {
    this.findings = findings;
  }

  private record Snapshot(HostCore core, long revision, Zone zone) {}

  /** Returns a name that the host does not resolve to exactly the live endpoints' addresses. */
  Optional<String> wrongName(int host, HostCore core, List<EndpointRecord> live) {
    Map<String, Set<ZoneRecord>> expected = new TreeMap<>();
    for (EndpointRecord endpoint : live) {
      core.registry()
          .networkById(endpoint.networkId())
          .ifPresent(network ->
              expected
                  .computeIfAbsent(
                      endpoint.name() + "." + network.name(), _ -> new LinkedHashSet<>())
                  .addAll(endpoint.ips().stream().map(ZoneRecord.Address::new).toList()));
    }
    Zone zone = zone(host, core);
    return expected.keySet().stream()
        .filter(name -> !resolve(zone, name).equals(expected.get(name)))
        .findFirst();
  }

  /** INV-DNS-1, for the networks in which one of the host's containers uses the resolver. */
  void check(Viewpoint view, Consumer<Lapse> lapses) {
    List<Integer> vnis =
        view.containers().stream()
            .filter(c -> c.host == view.host() && c.order.options().dns())
            .map(c -> c.vni)
            .toList();
    if (vnis.isEmpty()) {
      return;
    }
    Zone zone = zone(view.host().number, view.core());
    for (Container owner : view.containers()) {
      if (!vnis.contains(owner.vni)) {
        continue;
      }
      ZoneRecord address = new ZoneRecord.Address(owner.ip.toInetAddress());
      for (Container named : owner.owners) {
        String name = Metadata.anonymous(named.id()).name() + "." + named.order.network();
        findings.exercised("INV-DNS-1");
        if (resolve(zone, name).contains(address) != (named == owner)) {
          String detail =
              named == owner
                  ? " does not resolve to "
                  : " still resolves to the address's new owner, ";
          lapses.accept(new Lapse("INV-DNS-1", view.host(), List.of(named), name + detail + owner));
        }
      }
    }
  }

  /**
   * INV-DNS-1 for custom records, on a host that reaches a quorum and has a client of the resolver.
   * Returns whether a name resolved as requested.
   */
  boolean checkCustom(Viewpoint view, RequestedSettings requested, Consumer<Lapse> lapses) {
    List<String> networks =
        view.containers().stream()
            .filter(c -> c.host == view.host() && c.order.options().dns())
            .map(c -> c.order.network())
            .distinct()
            .toList();
    boolean served = false;
    for (String network : networks) {
      for (var due : requested.records(network).entrySet()) {
        if (!view.hasQuorumFor("INV-DNS-1")) {
          continue;
        }
        findings.checked("INV-DNS-1");
        Set<String> actual = resolveCustom(view, network, due.getKey());
        if (actual.equals(due.getValue())) {
          served |= !actual.isEmpty();
        } else {
          lapses.accept(
              new Lapse(
                  "INV-DNS-1",
                  view.host(),
                  List.of(network, due.getKey(), List.copyOf(due.getValue())),
                  "%s resolves to %s instead of %s"
                      .formatted(due.getKey(), actual, due.getValue())));
        }
      }
    }
    return served;
  }

  private Set<String> resolveCustom(Viewpoint view, String network, String name) {
    CustomNames names = CustomNames.of(view.core().registry(), network);
    Map<String, CustomNames> custom = names == null ? Map.of() : Map.of(network, names);
    Lookup result =
        zone(view.host().number, view.core())
            .with(new Preferences(Map.of(), Map.of(), Set.of(), custom, Map.of(), null))
            .lookup(name, QueryType.A);
    Set<String> addresses = new TreeSet<>();
    if (result instanceof Lookup.Custom found) {
      for (ZoneRecord record : found.records()) {
        addresses.add(((ZoneRecord.Address) record).address().getHostAddress());
      }
    }
    return addresses;
  }

  private static Set<ZoneRecord> resolve(Zone zone, String name) {
    return zone.lookup(name, QueryType.ANY) instanceof Lookup.Found found
        ? new LinkedHashSet<>(found.records())
        : Set.of();
  }

  private Zone zone(int host, HostCore core) {
    NameController names = core.controller(NameController.class);
    long revision = core.topologyRevision() + names.revision();
    Snapshot last = snapshots.get(host);
    if (last != null && last.core().equals(core) && last.revision() == revision) {
      return last.zone();
    }
    Zone previous = last == null ? Zone.EMPTY : last.zone();
    Zone zone = previous.rebuild(core.registry().networks(), names.resolvable());
    snapshots.put(host, new Snapshot(core, revision, zone));
    return zone;
  }
}
