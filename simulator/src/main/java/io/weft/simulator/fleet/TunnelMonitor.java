package io.weft.simulator.fleet;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.SecurityAssociation;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Whether who sends is understood at the other end. */
final class TunnelMonitor {
  private final Fleet fleet;

  /** By host, the inbound associations that its kernel ever had. */
  private final SortedMap<Integer, Set<SecurityAssociation>> everInbound = new TreeMap<>();

  private final SortedMap<Integer, DesiredState> lastPlans = new TreeMap<>();

  TunnelMonitor(Fleet fleet) {
    this.fleet = fleet;
  }

  void stopped(FleetHost host) {
    lastPlans.remove(host.number);
  }

  void planned(FleetHost host, DesiredState desired) {
    checkOutbound(host, desired);
    lastPlans.put(host.number, desired);
  }

  void applied(FleetHost host, DesiredState desired) {
    Set<SecurityAssociation> inbound =
        everInbound.computeIfAbsent(host.number, n -> new LinkedHashSet<>());
    HostKernel kernel = host.kernel();
    for (DesiredTunnel tunnel : desired.tunnels()) {
      tunnel.inbound().stream()
          .filter(association -> kernel.xfrm().has(kernel.local(), association))
          .forEach(inbound::add);
    }
  }

  int accepted(FleetHost host, InetAddress peer) {
    DesiredState plan = lastPlans.get(host.number);
    return plan == null
        ? 0
        : plan.tunnels().stream()
            .filter(tunnel -> tunnel.peer().equals(peer))
            .mapToInt(tunnel -> tunnel.inbound().size())
            .sum();
  }

  private static boolean sends(@Nullable DesiredState plan, SecurityAssociation association) {
    return plan != null && plan.tunnels().stream().anyMatch(t -> association.equals(t.outbound()));
  }

  /** INV-SEC-3: what this host begins to send on is there at the peer's. */
  private void checkOutbound(FleetHost host, DesiredState desired) {
    DesiredState before = lastPlans.get(host.number);
    for (DesiredTunnel tunnel : desired.tunnels()) {
      SecurityAssociation outbound = tunnel.outbound();
      if (outbound == null || sends(before, outbound)) {
        continue;
      }
      for (FleetHost peer : fleet.hosts()) {
        if (peer.address().ip().equals(tunnel.peer())
            && !everInbound.getOrDefault(peer.number, Set.of()).contains(outbound)) {
          fleet
              .findings()
              .violated(
                  "INV-SEC-3",
                  host,
                  "started sending to host "
                      + peer.number
                      + " on "
                      + outbound
                      + ", which is not installed there");
        }
      }
    }
  }
}
