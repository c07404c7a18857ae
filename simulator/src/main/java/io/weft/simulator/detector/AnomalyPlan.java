package io.weft.simulator.detector;

import io.weft.gossip.GossipConfig;

/**
 * The parameters of a deterministic run.
 *
 * @param members the cluster size; all start converged
 * @param sick the number of members with simultaneous anomalies
 * @param blockedNanos an anomaly's duration
 * @param openNanos the time between anomalies
 * @param spanNanos the period in which anomalies start
 */
public record AnomalyPlan(
    long seed,
    int members,
    GossipConfig config,
    int sick,
    long blockedNanos,
    long openNanos,
    long spanNanos,
    Kind kind) {
  /** The type of anomaly. */
  public enum Kind {
    /** Messages queue while timers keep running, as in Lifeguard's experiments. */
    BLOCKED,
    /** The process is paused, as by SIGSTOP. */
    FROZEN
  }

  public AnomalyPlan {
    if (members < 2 || sick < 1 || sick >= members) {
      throw new IllegalArgumentException(
          "1 to " + (members - 1) + " of " + members + " members can be faulty, not " + sick);
    }
    if (blockedNanos <= 0 || openNanos <= 0 || spanNanos <= 0) {
      throw new IllegalArgumentException("times must be above 0");
    }
  }
}
