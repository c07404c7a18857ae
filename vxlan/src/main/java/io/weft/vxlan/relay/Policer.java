package io.weft.vxlan.relay;

/** A token bucket of bytes that several forwarding threads share. */
final class Policer {
  /**
   * The bucket's size, as time at the full rate. A shorter burst would keep TCP well below the
   * rate.
   */
  private static final long BURST_NANOS = 250_000_000L;

  private final long bytesPerSecond;
  private long fullNanos = Long.MIN_VALUE;

  Policer(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Whether a batch may pass. The last batch may overdraw the bucket, so that a large one passes at
   * any rate.
   */
  synchronized boolean admits(long nowNanos, int bytes) {
    if (fullNanos >= nowNanos + BURST_NANOS) {
      return false;
    }
    fullNanos = Math.max(fullNanos, nowNanos) + bytes * 1_000_000_000L / bytesPerSecond;
    return true;
  }
}
