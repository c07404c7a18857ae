package io.weft.raft;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The clock for log timestamps. Quarantines and tokens expire by these timestamps, so a leader that
 * used its wall clock would end them early whenever that clock stepped forward. This clock
 * therefore starts at wall time and then runs on the monotonic clock, slewing towards wall time.
 *
 * <p>A new leader's wall clock may be wrong too, so followers track the time in the leader's
 * messages, and a candidate that has seen no leader since it started takes the voters' time. Until
 * a reboot, a new process resumes from the previous one's {@link Reading}.
 */
public final class LogClock {
  /** The maximum slew is elapsed time divided by this. */
  static final long SLEW = 16;

  /** Apparent lag of the leader's clock that is attributed to network delay. */
  static final long ON_THE_WAY_MILLIS = 1_000;

  /**
   * The leader must lag for this long before the clock steps back, since delayed messages arrive in
   * a burst followed by fresh ones.
   */
  static final long SURE_MILLIS = 2_000;

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long STEP_MILLIS = 1_000;

  private long baseMillis;
  private long baseNanos;

  /** Whether this is the cluster's time rather than just the local one. */
  private boolean agreed;

  /** Whether no leader has confirmed this clock's time yet. */
  private boolean unconfirmed;

  private boolean leaderLags;
  private long lagSinceNanos;
  private long leastAheadMillis;

  /**
   * A sample of the cluster's time.
   *
   * @param millis Unix time
   * @param nanos the monotonic clock at that moment; valid until a reboot
   */
  public record Reading(long millis, long nanos) {}

  /** Starts at the given Unix time. */
  public LogClock(long wallMillis, long monotonicNanos) {
    baseMillis = wallMillis;
    baseNanos = monotonicNanos;
  }

  /** Resumes from a previous process's reading, unconfirmed by a leader. */
  public static LogClock after(Reading former) {
    LogClock clock = new LogClock(former.millis(), former.nanos());
    clock.agreed = true;
    clock.unconfirmed = true;
    return clock;
  }

  /** A reading to save for the next process; empty if the cluster's time is unknown. */
  public synchronized Optional<Reading> reading(long wallMillis, long monotonicNanos) {
    OptionalLong now = agreedMillis(wallMillis, monotonicNanos);
    return now.isPresent()
        ? Optional.of(new Reading(now.getAsLong(), monotonicNanos))
        : Optional.empty();
  }

  /** The current Unix time for an entry. */
  public synchronized long millis(long wallMillis, long monotonicNanos) {
    long elapsed = (monotonicNanos - baseNanos) / NANOS_PER_MILLI;
    if (elapsed >= STEP_MILLIS) {
      long steady = baseMillis + elapsed;
      long slack = elapsed / SLEW;
      baseMillis = Math.clamp(wallMillis, steady - slack, steady + slack);
      baseNanos += elapsed * NANOS_PER_MILLI;
      return baseMillis;
    }
    return baseMillis + elapsed;
  }

  /** The cluster's time to report to a candidate; empty if unknown. */
  public synchronized OptionalLong agreedMillis(long wallMillis, long monotonicNanos) {
    if (!agreed) {
      return OptionalLong.empty();
    }
    long correction = leaderLags ? leastAheadMillis : 0;
    return OptionalLong.of(millis(wallMillis, monotonicNanos) + correction);
  }

  /**
   * Returns the time as leader, which makes it the cluster's. A pending backward correction is
   * applied: the previous leader may have used the earlier time, and it can only lengthen a
   * quarantine.
   */
  public synchronized long leads(long wallMillis, long monotonicNanos) {
    agreed = true;
    unconfirmed = false;
    if (leaderLags) {
      leaderLags = false;
      baseMillis += leastAheadMillis;
    }
    return millis(wallMillis, monotonicNanos);
  }

  /**
   * Adopts the time in a vote response, unless a leader has confirmed the local one. The latest of
   * several wins, since responses may be delayed.
   */
  public synchronized void told(long voterMillis, long wallMillis, long monotonicNanos) {
    if (!agreed || (unconfirmed && voterMillis > millis(wallMillis, monotonicNanos))) {
      agreed = true;
      unconfirmed = true;
      baseMillis = voterMillis;
      baseNanos = monotonicNanos;
    }
  }

  /**
   * Tracks the time in a leader's message. A later time is adopted immediately; an earlier one may
   * just be delayed.
   */
  public synchronized void heard(long leaderMillis, long wallMillis, long monotonicNanos) {
    unconfirmed = false;
    long ahead = leaderMillis - millis(wallMillis, monotonicNanos);
    if (ahead > 0 || !agreed) {
      agreed = true;
      leaderLags = false;
      baseMillis = leaderMillis;
      baseNanos = monotonicNanos;
    } else if (ahead >= -ON_THE_WAY_MILLIS) {
      leaderLags = false;
    } else if (!leaderLags) {
      leaderLags = true;
      lagSinceNanos = monotonicNanos;
      leastAheadMillis = ahead;
    } else {
      leastAheadMillis = Math.max(leastAheadMillis, ahead);
      if (monotonicNanos - lagSinceNanos >= SURE_MILLIS * NANOS_PER_MILLI) {
        leaderLags = false;
        baseMillis += leastAheadMillis;
      }
    }
  }
}
