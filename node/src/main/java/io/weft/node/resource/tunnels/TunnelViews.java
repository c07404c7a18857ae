package io.weft.node.resource.tunnels;

import io.weft.gossip.Member;
import io.weft.gossip.PeerAddress;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.view.TunnelView;
import io.weft.node.control.CoreClient;
import io.weft.node.dataplane.TunnelHealthMonitor;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.overlay.tunnelhealth.SelectedPath;
import io.weft.security.identity.NodeId;
import io.weft.security.tunnel.TunnelKeyStatus;
import io.weft.vxlan.driver.TunnelState;
import io.weft.vxlan.driver.TunnelStats;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the API's views of the tunnels: keys, counters, and whether frames really pass. */
final class TunnelViews {
  private static final double MICROS_A_MILLI = 1e3;

  private TunnelViews() {}

  static List<TunnelView> of(
      HostQueries core, List<TunnelStats> stats, TunnelHealthMonitor tunnelHealth) {
    Map<InetAddress, PathStatus> statuses = new HashMap<>();
    tunnelHealth.statuses().forEach(status -> statuses.put(status.peer().address(), status));
    Map<NodeId, TunnelKeyStatus> keysByPeer = new HashMap<>();
    core.tunnelKeys().forEach(keys -> keysByPeer.put(keys.peer(), keys));
    Map<NodeId, Member> members = new HashMap<>();
    core.members().forEach(member -> members.put(member.id(), member));
    Set<InetAddress> idle = core.idleTunnelHandles();
    List<TunnelView> views = new ArrayList<>();
    for (TunnelStats tunnel : stats) {
      if (idle.contains(tunnel.peer())) {
        continue;
      }
      PathStatus path = statuses.get(tunnel.peer());
      // A reinstalled host shares its address with its former self; the path identifies it.
      Member member = path == null ? memberAt(core, tunnel.peer()) : members.get(path.peer().id());
      NodeId peer = member == null ? null : member.id();
      TunnelKeyStatus keys = keysByPeer.get(peer);
      String fault = path == null ? null : tunnelHealth.text().fault(path);
      String state = state(tunnel, path);
      SelectedPath selected =
          path == null ? SelectedPath.direct(tunnel.peer()) : path.peer().path();
      if (member != null
          && member.degraded()
          && selected.isDirect()
          && state.equals(PathState.UP.label())) {
        state = PathState.DEGRADED.label();
        fault =
            "frames pass, but %s %s; allow UDP to and from %s"
                .formatted(member.name(), Member.DEGRADED_CAUSE, member.address());
      }
      views.add(
          new TunnelView(
              peer == null ? "" : peer.hex(),
              IpAddress.of(selected.home()).toString(),
              tunnel.driver().label(),
              state,
              path == null ? tunnel.mtu() : path.peer().fullBytes(),
              path == null ? 0 : path.passesBytes(),
              path == null ? -1 : millis(path.rttNanos()),
              path == null ? -1 : path.lossPercent(),
              tunnel.spiIn(),
              tunnel.spiOut(),
              keys == null || keys.spiOut() == 0 ? null : CoreClient.timestamp(keys.keyedAtNanos()),
              tunnel.txPackets(),
              tunnel.rxPackets(),
              tunnel.txBytes(),
              tunnel.rxBytes(),
              tunnel.replayDrops(),
              tunnel.authDrops(),
              roamedTo(tunnel, selected),
              fault != null ? fault : tunnel.lastError(),
              selected.kind(),
              selected.relays(),
              selected.tls()));
    }
    views.sort(Comparator.comparing(TunnelView::peer));
    return views;
  }

  /** The state to display. Once a tunnel has keys, its probes decide whether it is up. */
  private static String state(TunnelStats tunnel, @Nullable PathStatus path) {
    return switch (tunnel.state()) {
      case CONNECTING, DOWN -> tunnel.state().label();
      case UP -> path == null ? TunnelState.CONNECTING.label() : path.state().label();
    };
  }

  private static @Nullable String roamedTo(TunnelStats tunnel, SelectedPath selected) {
    if (!selected.isDirect()) {
      return null;
    }
    InetSocketAddress roamed = tunnel.roamedTo();
    PeerAddress address =
        selected.nextHop() != null || roamed == null ? selected.nextHop() : PeerAddress.of(roamed);
    return address == null ? null : address.toString();
  }

  private static double millis(long nanos) {
    return nanos < 0 ? -1 : Math.ceilDiv(nanos, 1_000L) / MICROS_A_MILLI;
  }

  private static @Nullable Member memberAt(PeerQueries core, InetAddress vtep) {
    for (Member member : core.members()) {
      HostRecord host = core.host(member.id());
      if (host != null && host.vtep().equals(vtep)) {
        return member;
      }
    }
    return null;
  }
}
