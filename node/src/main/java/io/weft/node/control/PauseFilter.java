package io.weft.node.control;

import java.util.concurrent.TimeUnit;

/**
 * Limits how much one delay counts. A single long delay is a pause, such as a VM migration, and
 * says nothing about the time after it. Long delays in close succession are starvation.
 */
final class PauseFilter {
  private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  /** The longest period of a cgroup quota. */
  private static final long SUCCESSION_NANOS = TimeUnit.SECONDS.toNanos(1);

  private long previousNanos;
  private long previousEndNanos;

  /** Returns the part of this delay that counts. */
  long count(long startNanos, long endNanos) {
    long nanos = Math.max(0, endNanos - startNanos);
    if (nanos <= LONG_NANOS) {
      return nanos;
    }
    long limit = startNanos - previousEndNanos < SUCCESSION_NANOS ? 2 * previousNanos : 0;
    previousNanos = nanos;
    previousEndNanos = endNanos;
    return Math.clamp(limit, LONG_NANOS, nanos);
  }
}
