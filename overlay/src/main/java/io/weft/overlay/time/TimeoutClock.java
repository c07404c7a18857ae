package io.weft.overlay.time;

/**
 * A clock for timeouts, which runs slower by the stretch while the host is starved of CPU.
 *
 * <p>A timeout that kept its initial stretch would delay recovery by minutes. One that applied the
 * current stretch to its whole length would expire on recovery, before the peer could respond. On
 * this clock, a change of the stretch affects only the time that remains.
 */
public final class TimeoutClock {
  private int stretch = 1;
  private long changedNanos;
  private long readingAtChange;

  public void setStretch(long nowNanos, int next) {
    if (next != stretch) {
      readingAtChange = reading(nowNanos);
      changedNanos = nowNanos;
      stretch = next;
    }
  }

  /** Starts a timeout, which lasts at least {@code nanos} of real time. */
  public Deadline after(long nowNanos, long nanos) {
    long end = reading(nowNanos) + nanos;
    return () -> changedNanos + (end - readingAtChange) * stretch;
  }

  private long reading(long nowNanos) {
    return readingAtChange + Math.ceilDiv(nowNanos - changedNanos, stretch);
  }

  /** Moves one plain deadline as this clock would when the stretch changes. */
  public static long rescale(long nowNanos, long dueNanos, int from, int to) {
    return from == to || dueNanos <= nowNanos || dueNanos == Long.MAX_VALUE
        ? dueNanos
        : nowNanos + Math.ceilDiv(dueNanos - nowNanos, from) * to;
  }
}
