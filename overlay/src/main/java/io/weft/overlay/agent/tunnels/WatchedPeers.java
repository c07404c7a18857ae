package io.weft.overlay.agent.tunnels;

import io.weft.gossip.Member;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects the details of each tunnel's peer that health probing needs. */
public final class WatchedPeers {
  private WatchedPeers() {}

  public static List<WatchedPeer> of(
      HostContext context, Directory directory, @Nullable DesiredState plan) {
    if (plan == null) {
      return List.of();
    }
    List<WatchedPeer> peers = new ArrayList<>();
    for (DesiredTunnel tunnel : plan.tunnels()) {
      Member member =
          directory.withHandle(tunnel.peer()).stream()
              .flatMap(id -> directory.member(id).stream())
              .reduce(WatchedPeers::later)
              .orElse(null);
      HostRecord host = member == null ? null : directory.host(member.id());
      if (member != null && host != null) {
        boolean clear = context.options.driver() == DriverKind.CLEAR;
        boolean keyed = tunnel.outbound() != null && !tunnel.inbound().isEmpty();
        int carried =
            host.innerMtu() > 0 ? Math.min(context.tunnelMtu, host.innerMtu()) : context.tunnelMtu;
        peers.add(
            new WatchedPeer(
                member.id(),
                member.name(),
                tunnel.peer(),
                directory.grace().stateOf(member),
                clear || keyed,
                largestMtu(plan, tunnel.peer()).orElse(carried),
                !clear,
                tunnel.udpPort()));
      }
    }
    return Collections.unmodifiableList(peers);
  }

  /** Returns the member that started later, which gets the tunnel if both have one address. */
  private static Member later(Member a, Member b) {
    return a.generation() >= b.generation() ? a : b;
  }

  /** The largest MTU of the networks shared with a peer. */
  private static Optional<Integer> largestMtu(DesiredState plan, InetAddress peer) {
    return plan.networks().stream()
        .filter(network -> network.floodTo().contains(peer))
        .map(DesiredNetwork::mtu)
        .max(Comparator.naturalOrder());
  }
}
