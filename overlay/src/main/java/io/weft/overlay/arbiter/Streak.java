package io.weft.overlay.arbiter;

/** Measures how long a condition has held without interruption. */
final class Streak {
  private boolean held;
  private long sinceNanos;

  /** How long the condition has held; 0 while it does not. */
  long nanos(long now, boolean holds) {
    if (!held || !holds) {
      sinceNanos = now;
    }
    held = holds;
    return now - sinceNanos;
  }
}
