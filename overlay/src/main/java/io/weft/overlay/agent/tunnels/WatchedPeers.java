package io.weft.overlay.agent.tunnels;

import io.weft.gossip.Member;
import io.weft.linux.ip.AddressOrder;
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
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the details of each tunnel's peer that health probing needs. */
public final class WatchedPeers {
  private WatchedPeers() {}

  public static List<WatchedPeer> of(
      HostContext context, Directory directory, @Nullable DesiredState plan) {
    if (plan == null) {
      return List.of();
    }
    SortedMap<InetAddress, Integer> mtus = networkMtus(plan);
    SortedMap<InetAddress, Member> members = new TreeMap<>(AddressOrder.BY_OCTETS);
    for (Member member : directory.others()) {
      InetAddress handle = directory.tunnelHandle(member.id());
      if (handle != null) {
        members.merge(handle, member, WatchedPeers::later);
      }
    }
    List<WatchedPeer> peers = new ArrayList<>();
    for (DesiredTunnel tunnel : plan.tunnels()) {
      Member member = members.get(tunnel.peer());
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
                mtus.getOrDefault(tunnel.peer(), carried),
                clear ? null : tunnel.encapsulation(),
                tunnel.udpPort()));
      }
    }
    return peers;
  }

  /** Of two at one address the planner gives the tunnel to the one that started later. */
  private static Member later(Member a, Member b) {
    return a.generation() >= b.generation() ? a : b;
  }

  /** The longest packet that any network lets through to a host: longer ones are nobody's. */
  private static SortedMap<InetAddress, Integer> networkMtus(DesiredState plan) {
    SortedMap<InetAddress, Integer> mtus = new TreeMap<>(AddressOrder.BY_OCTETS);
    for (DesiredNetwork network : plan.networks()) {
      network.floodTo().forEach(host -> mtus.merge(host, network.mtu(), Math::max));
    }
    return mtus;
  }
}
