package io.weft.overlay.agent.control;

/**
 * Limits how often a change causes a pass over all hosts or policies. The pause grows with their
 * number, so the passes take a constant share of the control thread. An isolated change is not
 * delayed.
 */
public final class Coalescer {
  private static final int MIN_ITEMS = 64;
  private static final long PAUSE_MILLIS_PER_ITEM = 2;
  private static final long MAX_PAUSE_MILLIS = 2_000;

  private final HostContext context;
  private long notBeforeNanos = Long.MIN_VALUE;
  private boolean pending;

  public Coalescer(HostContext context) {
    this.context = context;
  }

  /** Requests a pass; an urgent one ends the pause. */
  public void request(boolean urgent) {
    pending = true;
    if (urgent) {
      notBeforeNanos = Long.MIN_VALUE;
    }
  }

  /** Whether to run the pass now. */
  public boolean take(int items) {
    if (!pending || context.now() < notBeforeNanos) {
      return false;
    }
    pending = false;
    if (items > MIN_ITEMS) {
      notBeforeNanos = context.inMillis(Math.min(items * PAUSE_MILLIS_PER_ITEM, MAX_PAUSE_MILLIS));
    }
    return true;
  }

  public long nextDeadlineNanos() {
    return pending ? Math.max(context.now(), notBeforeNanos) : Long.MAX_VALUE;
  }
}
