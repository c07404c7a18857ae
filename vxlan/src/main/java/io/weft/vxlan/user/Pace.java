package io.weft.vxlan.user;

/**
 * When a thread that comes before all others leaves them its processor
 * (docs/internals/data-plane.md). All times are of {@link System#nanoTime}.
 */
final class Pace {
  /** After so long without a pause ... */
  static final long STINT_NANOS = 1_000_000;

  /** ... it takes one of this length. */
  static final long BREAK_NANOS = 100_000;

  /** So many at first are as long as a stint: among the others is the compiler of its own code. */
  static final int LONG_BREAKS = 2_500;

  /** So much in one turn is a stream, and no conversation. */
  private static final int STREAM_BYTES = 16 * 1024;

  /** A stream whose frames lie further apart is slow: looking for them costs more than waking. */
  static final long STREAM_GAP_NANOS = 250_000;

  private long begunNanos;
  private long streamedNanos;
  private long breaks;

  Pace(long nowNanos) {
    begunNanos = nowNanos;
    streamedNanos = nowNanos - STREAM_GAP_NANOS;
  }

  /** The length of the break that has to be taken now; 0 for none. */
  long breakDue(long nowNanos) {
    if (nowNanos - begunNanos <= STINT_NANOS) {
      return 0;
    }
    begunNanos = nowNanos;
    breaks++;
    return breakNanos();
  }

  private long breakNanos() {
    return breaks <= LONG_BREAKS ? STINT_NANOS : BREAK_NANOS;
  }

  /** Counts by its length: where something waits all the time, asking for it is no rest. */
  void rested(long fromNanos, long nowNanos) {
    begunNanos =
        Math.min(nowNanos, begunNanos + (nowNanos - fromNanos) * (STINT_NANOS / breakNanos()));
  }

  /** Of what endpoints sent in a turn. What arrives for them pushes no sender of ours aside. */
  void sent(long bytes, long nowNanos) {
    if (bytes >= STREAM_BYTES) {
      streamedNanos = nowNanos;
    }
  }

  /**
   * Whether it had better take a break than be woken by the next packet, as a network card holds
   * its interrupts back: it would push the sender aside for each frame.
   */
  boolean isStreaming(long nowNanos) {
    return nowNanos - streamedNanos < STREAM_GAP_NANOS;
  }
}
