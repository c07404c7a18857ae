package io.weft.simulator.fleet.model;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.TunnelPath;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A data plane's tunnel paths and relay entries. Like its keys, the paths outlive the agent. The
 * relay entries do so only with the user driver.
 */
public final class PathTable {
  private final Map<InetAddress, TunnelPath.Hop> hops = new LinkedHashMap<>();
  private List<RelayEntry> relays = List.of();
  private List<RelayEntry> inherited = List.of();
  private boolean probes;
  private final Set<InetAddress> active = new LinkedHashSet<>();

  void agentStarted() {
    inherited = relays;
    probes = false;
  }

  /** The process that relays has exited. */
  void stopRelaying() {
    relays = List.of();
  }

  void apply(DesiredState desired) {
    if (!hops.isEmpty()) {
      Set<InetAddress> planned =
          desired.tunnels().stream().map(DesiredTunnel::peer).collect(Collectors.toSet());
      hops.keySet()
          .removeIf(peer ->
              !desired.formerKeys() || (!planned.contains(peer) && desired.isSettled(peer)));
    }
    for (DesiredTunnel tunnel : desired.tunnels()) {
      if (tunnel.outbound() != null) {
        hops.compute(
            tunnel.peer(), (_, _) -> tunnel.path() instanceof TunnelPath.Hop hop ? hop : null);
      }
    }
    List<Integer> named = desired.forwarding().relays().stream().map(RelayEntry::spi).toList();
    inherited =
        inherited.stream()
            .filter(entry -> desired.formerKeys() && !named.contains(entry.spi()))
            .toList();
    relays = Stream.concat(desired.forwarding().relays().stream(), inherited.stream()).toList();
    probes = desired.forwarding().pathProbes();
  }

  TunnelPath path(InetAddress peer) {
    TunnelPath hop = hops.get(peer);
    return hop == null ? TunnelPath.HOME : hop;
  }

  public void carried(InetAddress peer) {
    active.add(peer);
  }

  /** The tunnels that have carried a workload's frames since the last call. */
  List<InetAddress> drainActive() {
    List<InetAddress> peers = List.copyOf(active);
    active.clear();
    return peers;
  }

  public boolean allHome() {
    return hops.isEmpty();
  }

  boolean receivesProbes() {
    return probes;
  }

  public List<RelayEntry> relays() {
    return relays;
  }

  Optional<RelayEntry> relay(TunnelPath.Hop from, int spi) {
    return relays.stream()
        .filter(entry -> entry.spi() == spi)
        .filter(entry -> sameNeighbour(entry.from(), from))
        .findFirst();
  }

  private static boolean sameNeighbour(TunnelPath.Hop a, TunnelPath.Hop b) {
    return (a instanceof TunnelPath.Udp(var one) && b instanceof TunnelPath.Udp(var other))
        ? one.getAddress().equals(other.getAddress())
        : a.equals(b);
  }
}
