package io.weft.overlay.agent.relay;

import io.weft.gossip.budget.Work;
import io.weft.overlay.agent.replication.ClusterContext;

/** Schedules a controller's pass over its peers: when links or routes change, or at a deadline. */
final class Review {
  private final ClusterContext cluster;
  private long revision;
  private long dueNanos = Long.MAX_VALUE;

  /**
   * The highest stretch at which a deadline was set. Below it, {@code dueNanos} may be too late.
   */
  private int stretch = 1;

  Review(ClusterContext cluster) {
    this.cluster = cluster;
  }

  /** Returns whether a pass is due. If so, the pass must set its deadlines again. */
  boolean begin() {
    if (nextNanos() > cluster.context().now()) {
      return false;
    }
    revision = currentRevision();
    dueNanos = Long.MAX_VALUE;
    stretch = 1;
    return true;
  }

  void at(long nanos) {
    dueNanos = Math.min(dueNanos, nanos);
    stretch = Math.max(stretch, cluster.context().budget.stretch());
  }

  /** Returns whether the time has come, and otherwise schedules a pass for it. */
  boolean passed(long nanos) {
    if (nanos <= cluster.context().now()) {
      return true;
    }
    at(nanos);
    return false;
  }

  /**
   * Returns whether the budget allows the work, and otherwise schedules a pass for when it does.
   */
  boolean allows(Work work) {
    return passed(cluster.context().budget.readyNanos(work));
  }

  long nextNanos() {
    return revision == currentRevision() && stretch <= cluster.context().budget.stretch()
        ? dueNanos
        : cluster.context().now();
  }

  private long currentRevision() {
    return cluster.routing().revision() + cluster.links().revision();
  }
}
