package io.weft.simulator.fleet.checks;

import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostKernel;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.SecurityAssociation;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks that the receiver, and no third host, has each outbound key. */
final class TunnelMonitor {
  private final Fleet fleet;

  /** The inbound associations that any kernel ever had. */
  private final Set<SecurityAssociation> everInbound = new LinkedHashSet<>();

  /** By key, the hosts that were ever given it. */
  private final Map<ByteBuffer, Set<Integer>> holders = new LinkedHashMap<>();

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

    HostKernel kernel = host.kernel();
    for (DesiredTunnel tunnel : desired.tunnels()) {
      tunnel.inbound().stream()
          .filter(association -> kernel.xfrm().has(kernel.local(), association))
          .forEach(everInbound::add);
      tunnel.inbound().forEach(association -> checkHolders(host, association));
      if (tunnel.outbound() != null) {
        checkHolders(host, tunnel.outbound());
      }
    }
  }

  /** INV-SEC-5: a key has one sender and one receiver. */
  private void checkHolders(FleetHost host, SecurityAssociation association) {
    fleet.findings().exercised("INV-SEC-2");
    fleet.findings().exercised("INV-SEC-5");
    Set<Integer> hosts =
        holders.computeIfAbsent(ByteBuffer.wrap(association.key32()), _ -> new TreeSet<>());
    if (hosts.add(host.number) && hosts.size() > 2) {
      fleet
          .findings()
          .violated("INV-SEC-5", host, "hosts " + hosts + " all hold the key of " + association);
    }
  }

  Map<InetAddress, Integer> accepted(FleetHost host) {
    DesiredState plan = lastPlans.get(host.number);
    return plan == null
        ? Map.of()
        : plan.tunnels().stream()
            .collect(
                Collectors.toMap(
                    DesiredTunnel::peer, tunnel -> tunnel.inbound().size(), Integer::sum));
  }

  /** INV-SEC-3: an outbound SA is used only after the peer has installed it. */
  private void checkOutbound(FleetHost host, DesiredState desired) {

    for (DesiredTunnel tunnel : desired.tunnels()) {
      SecurityAssociation outbound = tunnel.outbound();
      if (outbound != null && !everInbound.contains(outbound)) {
        fleet
            .findings()
            .violated(
                "INV-SEC-3",
                host,
                "started sending to "
                    + tunnel.peer().getHostAddress()
                    + " on "
                    + outbound
                    + ", which is not installed there");
      }
    }
  }
}
