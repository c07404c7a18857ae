package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/** Derives suspicion timeouts from the configuration and cluster size. */
final class SuspicionTimes {
  /** The multiplier minus this is the number of confirmations that give the minimum timeout. */
  private static final int CONFIRMATIONS_BELOW_MULTIPLIER = 2;

  /** Accusers needed to corroborate. The cluster must also have the suspect and one more member. */
  private static final int WITNESSES = 3;

  /** Minimum timeout even when corroborated, to tolerate short pauses. */
  private static final double FLOOR_INTERVALS = 2.5;

  /** The floor for a suspect whose port is silent, which a pause of the process cannot explain. */
  private static final double SILENT_FLOOR_INTERVALS = 2;

  /** Time between probes of a suspect without an accuser. */
  private static final double RECHECK_INTERVALS = 3;

  /** Like the suspicion multiplier, for the time to refute the last witness. */
  private static final double REFUTATION_MULTIPLIER = 0.5;

  /** Early enough for the result to arrive before a corroborated suspicion can end. */
  private static final double PORT_CHECK_INTERVALS = 0.5;

  /** Time to refute for a member whose port is closed. */
  private static final double EXIT_INTERVALS = 0.4;

  private final GossipConfig config;

  SuspicionTimes(GossipConfig config) {
    this.config = config;
  }

  /**
   * Starts a suspicion.
   *
   * @param accuser null if no live member backs it
   * @param clusterSize present members, including this node
   */
  Suspicion suspicion(Step step, @Nullable NodeId accuser, int clusterSize) {
    int expected =
        config.detector().decayingSuspicion()
            ? config.suspicionMultiplier() - CONFIRMATIONS_BELOW_MULTIPLIER
            : 0;
    long min = scaled(config.suspicionMultiplier(), clusterSize);
    // The suspect and first accuser cannot confirm. Expect none if too few others remain.
    int confirming = clusterSize - 2 < expected ? 0 : Math.max(0, expected);
    boolean corroborable = config.detector().witnesses() && clusterSize >= WITNESSES + 2;
    return new Suspicion(
        step.nowNanos(),
        accuser,
        confirming,
        min,
        min * config.suspicionMaxMultiplier(),
        corroborable ? WITNESSES : 0,
        intervals(FLOOR_INTERVALS),
        intervals(SILENT_FLOOR_INTERVALS),
        Math.max(intervals(1), scaled(REFUTATION_MULTIPLIER, clusterSize)),
        recheckNanos());
  }

  long exitNanos() {
    return intervals(EXIT_INTERVALS);
  }

  /**
   * The delay before a suspect's port is checked. Most suspects refute sooner, which saves the
   * check.
   */
  long portCheckNanos() {
    return intervals(PORT_CHECK_INTERVALS);
  }

  /**
   * The grace period for a suspect whose port is open: the longest ordinary suspicion timeout of a
   * small cluster.
   */
  long graceNanos() {
    return intervals((double) config.suspicionMultiplier() * config.suspicionMaxMultiplier());
  }

  long recheckNanos() {
    return intervals(RECHECK_INTERVALS);
  }

  private long intervals(double count) {
    return (long) (count * config.probeIntervalMillis() * Step.NANOS_PER_MILLI);
  }

  /** Scales with log10 of the cluster size, as dissemination time does. */
  private long scaled(double multiplier, int clusterSize) {
    return intervals(multiplier * Math.max(1.0, Math.log10(clusterSize)));
  }
}
