package io.weft.overlay.tunnelhealth;

import java.util.random.RandomGenerator;

/**
 * The probe intervals for a healthy path.
 *
 * @param idleNanos the interval on an idle tunnel
 * @param busyNanos the interval between full-size probes on an active tunnel
 * @param stretch the timeout multiplier while this host is overloaded
 */
record Pace(long idleNanos, long busyNanos, int stretch) {
  private static final long MILLI = 1_000_000L;

  /** The value of {@link #idleNanos} before scaling for cluster size and overload. */
  static final long IDLE_NANOS = 5_000 * MILLI;

  static final long BUSY_NANOS = 2_000 * MILLI;

  /**
   * The number of peers probed at the full rate. With more peers, the total rate stays constant.
   */
  static final int PEERS_AT_FULL_PACE = 100;

  /** An active tunnel gets this many probes per {@link #busyNanos}, for a quick failover. */
  static final int ACTIVE_PROBES = 4;

  /**
   * The largest factor by which overload lengthens the interval, since probes also keep NAT
   * mappings open.
   */
  private static final int MAX_INTERVAL_STRETCH = 3;

  static Pace of(int peers, int stretch) {
    long scale =
        (long) Math.max(PEERS_AT_FULL_PACE, peers) * Math.min(stretch, MAX_INTERVAL_STRETCH);
    return new Pace(
        IDLE_NANOS * scale / PEERS_AT_FULL_PACE, BUSY_NANOS * scale / PEERS_AT_FULL_PACE, stretch);
  }

  /** The next interval, with jitter so that peers do not synchronize. */
  long next(boolean active, RandomGenerator random) {
    long interval = active ? busyNanos / ACTIVE_PROBES : idleNanos;
    return interval * 9 / 10 + random.nextLong(interval / 5);
  }
}
