package io.weft.vxlan.user;

/**
 * Decides when a real-time thread yields its CPU (design/data-plane.md). Times are from {@link
 * System#nanoTime}.
 */
final class Pace {
  /** Maximum run time without a pause. */
  static final long SLICE_NANOS = 1_000_000;

  static final long PAUSE_NANOS = 100_000;

  /** The first pauses last a whole time slice, to leave CPU for the JIT compiler. */
  static final int LONG_PAUSES = 2_500;

  /** This much in one turn indicates bulk traffic. */
  private static final int STREAM_BYTES = 16 * 1024;

  /** With longer gaps between frames, polling costs more than wake-ups. */
  static final long STREAM_GAP_NANOS = 250_000;

  private long sliceStartNanos;
  private long streamedNanos;
  private long pauses;

  Pace(long nowNanos) {
    sliceStartNanos = nowNanos;
    streamedNanos = nowNanos - STREAM_GAP_NANOS;
  }

  /** The length of the pause that is due; 0 for none. */
  long pauseDue(long nowNanos) {
    if (nowNanos - sliceStartNanos <= SLICE_NANOS) {
      return 0;
    }
    sliceStartNanos = nowNanos;
    pauses++;
    return pauseNanos();
  }

  private long pauseNanos() {
    return pauses <= LONG_PAUSES ? SLICE_NANOS : PAUSE_NANOS;
  }

  /** Credits idle time by its length, since a poll that returns immediately is no pause. */
  void idled(long fromNanos, long nowNanos) {
    sliceStartNanos =
        Math.min(nowNanos, sliceStartNanos + (nowNanos - fromNanos) * (SLICE_NANOS / pauseNanos()));
  }

  /** Records outbound bytes. Inbound traffic does not preempt a local sender. */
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
