package io.weft.overlay.agent.plan;

import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The peers whose tunnels carry nothing, even under inherited keys. Gossip may still reach them
 * indirectly.
 */
final class UnreachablePeers {
  /**
   * How long a tunnel must be down before its peer counts as unreachable. A restarting agent
   * responds to no probes, and moving its routes would break connections.
   */
  private static final long GRACE_NANOS = 10_000_000_000L;

  private Map<NodeId, Long> sinceNanos = Map.of();
  private Set<NodeId> peers = Set.of();

  /** Takes the periodic report of all open tunnels, and returns whether the set has changed. */
  boolean update(List<PathStatus> statuses, long nowNanos) {
    Map<NodeId, Long> broken = new TreeMap<>();
    Set<NodeId> before = peers;
    peers = new TreeSet<>();
    for (PathStatus path : statuses) {
      if (path.state() == PathState.DOWN
          || (path.state() == PathState.CONNECTING && path.passesBytes() == 0)) {
        NodeId peer = path.peer().id();
        long since = sinceNanos.getOrDefault(peer, nowNanos);
        broken.put(peer, since);
        if (nowNanos - since >= GRACE_NANOS) {
          peers.add(peer);
        }
      }
    }
    sinceNanos = broken;
    return !peers.equals(before);
  }

  Set<NodeId> peers() {
    return peers;
  }
}
