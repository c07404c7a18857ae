package io.weft.overlay.tunnelhealth;

import java.util.random.RandomGenerator;

/**
 * How often a path is probed while all is well.
 *
 * @param idleNanos between two probes of a tunnel that carries little
 * @param busyNanos of one that carries users' frames, between full-size probes
 * @param stretch the factor for timeouts while this host is late
 */
record Pace(long idleNanos, long busyNanos, int stretch) {
  private static final long MILLI = 1_000_000L;

  /** As {@link #idleNanos} in all but very large clusters. */
  static final long IDLE_NANOS = 5_000 * MILLI;

  static final long BUSY_NANOS = 2_000 * MILLI;

  /**
   * The number of peers probed at the full rate. With more peers, the total rate stays constant.
   */
  static final int PEERS_AT_FULL_PACE = 100;

  /** An active tunnel gets this many probes per {@link #busyNanos}, for a quick failover. */
  static final int ACTIVE_PROBES = 4;

  /** Probes also keep NAT mappings open. */
  private static final int MAX_INTERVAL_STRETCH = 3;

  static Pace of(int peers, int stretch) {
    long scale =
        (long) Math.max(PEERS_AT_FULL_PACE, peers) * Math.min(stretch, MAX_INTERVAL_STRETCH);
    return new Pace(
        IDLE_NANOS * scale / PEERS_AT_FULL_PACE, BUSY_NANOS * scale / PEERS_AT_FULL_PACE, stretch);
  }

  /** The next interval, a little shorter or longer, so that peers do not fall into step. */
  long next(boolean active, RandomGenerator random) {
    long interval = active ? busyNanos / ACTIVE_PROBES : idleNanos;
    return interval * 9 / 10 + random.nextLong(interval / 5);
  }
}
