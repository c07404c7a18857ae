package io.weft.overlay.agent.control;

/**
 * An exponential backoff: a delay that doubles up to a limit. It has no clock or jitter, so the
 * caller schedules the wait. Not thread-safe.
 */
public final class Backoff {
  private final long initialMillis;
  private final long maxMillis;
  private long millis;

  public Backoff(long initialMillis, long maxMillis) {
    this.initialMillis = initialMillis;
    this.maxMillis = maxMillis;
    this.millis = initialMillis;
  }

  /** The current delay. */
  public long millis() {
    return millis;
  }

  /** Doubles the delay, up to the limit. */
  public void increase() {
    millis = Math.min(2 * millis, maxMillis);
  }

  /** Returns to the initial delay. */
  public void reset() {
    millis = initialMillis;
  }

  /** Overrides the current delay, which may exceed the limit until the next {@link #increase}. */
  public void set(long delayMillis) {
    millis = delayMillis;
  }
}
