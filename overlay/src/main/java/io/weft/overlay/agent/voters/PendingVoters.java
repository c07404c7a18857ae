package io.weft.overlay.agent.voters;

import io.weft.gossip.Member;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reports live hosts that were chosen as voters and do not vote. */
final class PendingVoters {
  /**
   * The time allowed for each promotion. It does not scale with the election timeout, since a slow
   * promotion also leaves the registry exposed.
   */
  private static final long GRACE_MILLIS = 10_000;

  private final ClusterContext cluster;
  private final SortedMap<NodeId, Long> sinceNanos = new TreeMap<>();
  private long graceNanos;

  PendingVoters(ClusterContext cluster) {
    this.cluster = cluster;
  }

  void refresh() {
    List<NodeId> pending =
        cluster.replica().view().wantedVoters().stream()
            .filter(id -> !cluster.voters().votes(id) && isLive(id))
            .toList();
    sinceNanos.keySet().retainAll(pending);
    long now = cluster.context().now();
    pending.forEach(id -> sinceNanos.putIfAbsent(id, now));
    if (pending.isEmpty()) {
      graceNanos = 0;
    } else if (graceNanos == 0 || sinceNanos.values().stream().noneMatch(this::isOverdue)) {
      // Raft promotes one host at a time, and more slowly when CPU time is short.
      long needed = cluster.context().inStretchedMillis(GRACE_MILLIS * pending.size()) - now;
      graceNanos = Math.max(graceNanos, needed);
    }
  }

  private boolean isOverdue(long since) {
    return cluster.context().now() - since >= graceNanos;
  }

  private boolean isLive(NodeId id) {
    return id.equals(cluster.context().self)
        || cluster.directory().member(id).filter(Member::present).isPresent();
  }

  void problems(Consumer<Problem> report) {
    List<String> names =
        sinceNanos.entrySet().stream()
            .filter(entry -> isOverdue(entry.getValue()))
            .flatMap(entry -> cluster.replica().view().host(entry.getKey()).stream())
            .map(host -> host.name())
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      report.accept(
          Problem.warn(
              "voters-pending",
              "chosen as voters but not voting: " + String.join(", ", names),
              "run 'weft status' there and look for registry-engine events; stop no voter meanwhile"));
    }
  }
}
