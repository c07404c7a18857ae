package io.weft.overlay.agent.underlay;

import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.membership.NatDetector;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.path.PathState;
import io.weft.overlay.path.PathStatus;
import io.weft.overlay.path.SelectedPath;
import io.weft.overlay.path.WatchedPeer;
import io.weft.overlay.registry.FeatureLevel;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Encapsulation;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tries the other encapsulation when a tunnel stays down although its peer is alive. Until one
 * works, the tunnel alternates between IP protocol 50 and UDP, so a wrong guess is not permanent.
 */
public final class EspFallbackController implements Controller {

  /** Longer than a tunnel needs to come back after a partition. */
  private static final long ESP_TIMEOUT_MILLIS = 10_000;

  private static final long UDP_TIMEOUT_MILLIS = 30_000;

  private record Outage(boolean udp, long deadlineNanos) {}

  private final HostContext context;
  private final NatDetector nats;
  private final Routing routing;
  private final RegistryReplica replica;
  private SortedMap<NodeId, Outage> outages = new TreeMap<>();

  public EspFallbackController(Cluster cluster, NatDetector nats) {
    context = cluster.context();
    this.nats = nats;
    routing = cluster.routing();
    replica = cluster.replica();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(UnderlayInput.Paths.class, paths -> measured(paths.statuses()));
  }

  private void measured(List<PathStatus> paths) {
    if (replica.view().featureLevel() == FeatureLevel.BASE) {
      return; // an older peer would never withdraw a request for UDP
    }
    SortedMap<NodeId, Outage> next = new TreeMap<>();
    for (PathStatus path : paths) {
      WatchedPeer peer = path.peer();
      if (path.state() != PathState.DOWN || peer.member() != MemberState.ALIVE) {
        continue;
      }
      if (!routing.hasDirectPath(peer.id())
          || !peer.path().equals(SelectedPath.direct(peer.address()))) {
        continue; // the encapsulation is not the cause
      }
      boolean udp = peer.encapsulation() == Encapsulation.ESP_IN_UDP;
      Outage outage = outages.get(peer.id());
      if (outage == null || outage.udp() != udp) {
        outage = new Outage(udp, context.inMillis(udp ? UDP_TIMEOUT_MILLIS : ESP_TIMEOUT_MILLIS));
      }
      if (context.now() < outage.deadlineNanos()) {
        next.put(peer.id(), outage);
      } else if (nats.requestUdp(peer.id(), !udp)) {
        context.event(
            "esp-fallback",
            peer.name(),
            udp
                ? "ESP in UDP does not pass; trying IP protocol 50"
                : "IP protocol 50 does not pass; using ESP in UDP");
      }
    }
    outages = next;
  }
}
