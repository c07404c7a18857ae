package io.weft.overlay.planner;

import io.weft.gossip.MemberState;
import io.weft.overlay.records.HostRecord;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredTunnel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of a plan that does not depend on endpoints.
 *
 * @param routes the hosts whose endpoints count, including this one
 */
record HostPlan(
    PlannerInput input,
    List<DesiredTunnel> tunnels,
    Map<InetAddress, PlannedPeer> workers,
    Map<NodeId, HostRoute> routes,
    List<Finding> findings) {

  /**
   * How a host's endpoints are reached.
   *
   * @param vtep null for this host, and for a peer without a tunnel
   * @param innerMtu 0 if unknown
   */
  record HostRoute(boolean present, @Nullable InetAddress vtep, int innerMtu) {}

  static HostPlan of(PlannerInput input) {
    List<PlannedPeer> peers = new ArrayList<>(input.peers());
    peers.removeIf(peer -> peer.id().equals(input.self()));
    peers.sort(Comparator.comparing(PlannedPeer::id));
    List<Finding> findings = new ArrayList<>();
    TunnelPlan tunnels = TunnelPlan.of(input, peers, findings);
    Map<NodeId, HostRoute> routes = new LinkedHashMap<>();
    routes.put(input.self(), new HostRoute(true, null, 0));
    for (PlannedPeer peer : peers) {
      // Policy and routes must keep the endpoints behind an inherited tunnel (INV-POL-2).
      if (peer.carries() || (peer.inherited() && peer.state() == MemberState.FAILED)) {
        HostRecord host = tunnels.addresses().get(peer.id());
        routes.put(
            peer.id(),
            host == null
                ? new HostRoute(peer.present(), null, 0)
                : new HostRoute(peer.present(), peer.handle(host), host.innerMtu()));
      }
    }
    return new HostPlan(input, List.copyOf(tunnels.tunnels()), tunnels.workers(), routes, findings);
  }
}
