package io.weft.vxlan.user;

/**
 * Decides when a real-time thread yields its CPU (docs/internals/data-plane.md). Times are from
 * {@link System#nanoTime}.
 */
final class Pace {
  /**
   * Maximum run time without a pause.
   */
  static final long STINT_NANOS = 1_000_000;

  static final long BREAK_NANOS = 100_000;

  /**
   * The first pauses last a whole time slice, to leave CPU for the JIT compiler.
   */
  static final int LONG_BREAKS = 2_500;

  /**
   * This much in one turn indicates bulk traffic.
   */
  private static final int STREAM_BYTES = 16 * 1024;

  /**
   * With longer gaps between frames, polling costs more than wake-ups.
   */
  static final long STREAM_GAP_NANOS = 250_000;

  private long begunNanos;
  private long streamedNanos;
  private long breaks;

  Pace(long nowNanos) {
    begunNanos = nowNanos;
    streamedNanos = nowNanos - STREAM_GAP_NANOS;
  }

  /**
   * The length of the pause that is due; 0 for none.
   */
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

  /**
   * Credits idle time by its length, since a poll that returns immediately is no pause.
   */
  void rested(long fromNanos, long nowNanos) {
    begunNanos =
        Math.min(nowNanos, begunNanos + (nowNanos - fromNanos) * (STINT_NANOS / breakNanos()));
  }

  /**
   * Records outbound bytes. Inbound traffic does not preempt a local sender.
   */
  void sent(long bytes, long nowNanos) {
    if (bytes >= STREAM_BYTES) {
      streamedNanos = nowNanos;
    }
  }

  /**
   * Whether to poll instead of waking per packet, which would preempt the sender for each frame.
   */
  boolean isStreaming(long nowNanos) {
    return nowNanos - streamedNanos < STREAM_GAP_NANOS;
  }
}
