package io.weft.vxlan.attach;

import io.weft.collect.PersistentMap;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Detects endpoints whose veth pair has disappeared, as it does with its namespace. */
public final class PortMonitor implements Manager {
  private final Kernel host;
  private final Consumer<String> onVanished;
  private PersistentMap<String, LinkState> links = PersistentMap.empty();
  private Map<Integer, PersistentMap<String, LocalPort>> ports = Map.of();

  public PortMonitor(Kernel host, Consumer<String> onVanished) {
    this.onVanished = onVanished;
    this.host = host;
  }

  /** The IDs of desired endpoints that have gone missing since the last call. */
  List<String> vanished(DesiredState desired) {
    PersistentMap<String, LinkState> now = host.snapshot().links();
    Set<String> changed = new TreeSet<>();
    now.diff(links, (name, _, _) -> changed.add(name));
    Map<Integer, PersistentMap<String, LocalPort>> wanted = new TreeMap<>();
    for (DesiredNetwork network : desired.networks()) {
      wanted.put(network.vni(), network.portsByDevice());
      network
          .portsByDevice()
          .diff(
              ports.getOrDefault(network.vni(), PersistentMap.empty()),
              (name, _, _) -> changed.add(name));
    }
    List<String> ids =
        changed.stream()
            .filter(name -> !now.containsKey(name))
            .flatMap(
                name -> wanted.values().stream().flatMap(all -> Stream.ofNullable(all.get(name))))
            .filter(port -> host.link(port.deviceName()).isEmpty()) // a dump can skip a link
            .map(LocalPort::endpointId)
            .toList();
    links = now;
    ports = wanted;
    return ids;
  }

  @Override
  public String name() {
    return "ports";
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    if (depth == ReconcileDepth.RESYNC) {
      host.resync();
      ports = Map.of();
    }
    vanished(desired).forEach(onVanished);
    return ApplyReport.UNCHANGED;
  }
}
