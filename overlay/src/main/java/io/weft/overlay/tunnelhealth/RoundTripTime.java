package io.weft.overlay.tunnelhealth;

/** A smoothed round-trip time (RFC 6298, section 2), and the probe timeout derived from it. */
final class RoundTripTime {
  private static final int SMOOTHING = 8;
  private static final int TIMEOUT_FACTOR = 4;

  private long smoothedNanos = -1;
  private long lastNanos = -1;
  private long secondLastNanos = -1;

  void measured(long nanos) {
    secondLastNanos = lastNanos;
    lastNanos = nanos;
    smoothedNanos = smoothedNanos < 0 ? nanos : smoothedNanos + (nanos - smoothedNanos) / SMOOTHING;
  }

  /**
   * The lower of the last two round-trip times, which filters out delays at either end; -1 before
   * the first measurement.
   */
  long nanos() {
    return secondLastNanos < 0 ? lastNanos : Math.min(lastNanos, secondLastNanos);
  }

  /** The timeout after which an unanswered probe is probably lost. */
  long waitNanos(long least, long most) {
    return smoothedNanos < 0 ? most : Math.clamp(TIMEOUT_FACTOR * smoothedNanos, least, most);
  }
}
