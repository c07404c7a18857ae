package io.weft.node.dataplane;

import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides when the next pass over the kernel runs, and how much it reads. Thread-safe. */
final class PassSchedule {
  /** The least time between drift checks, since Weft's own changes cause notifications too. */
  static final long DRIFT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The longest time between drift checks, for sysctls, kernel modules and iptables-legacy, which
   * change without a notification.
   */
  static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** How long a check that is due yields to new plans. */
  static final long YIELD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The time between the managers' guards, which cost far less than a pass. */
  static final long GUARD_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  private long guardNanos;
  private long checkedNanos;
  private long checkNanos;
  private long resyncNanos;
  private boolean entriesChanged;
  private boolean retrying;

  PassSchedule(long now) {
    guardNanos = now + GUARD_NANOS;
    checkedNanos = now;
    checkNanos = now + IDLE_NANOS;
    resyncNanos = now + DataPlane.RESYNC.toNanos();
  }

  synchronized void notified(long now, ReconcileDepth depth) {
    if (depth == ReconcileDepth.CHANGES) {
      entriesChanged = !retrying; // or a failing change could trigger itself
    } else {
      checkNanos = Math.min(checkNanos, Math.max(now, checkedNanos + DRIFT_NANOS));
    }
  }

  /** Whether the managers' guards are to run now. */
  synchronized boolean takeGuard(long now) {
    boolean due = now >= guardNanos;
    guardNanos = due ? now + GUARD_NANOS : guardNanos;
    return due;
  }

  /** The pass to run now, or null. */
  synchronized @Nullable ReconcileDepth take(long now, boolean newPlan) {
    ReconcileDepth depth = newPlan || entriesChanged ? ReconcileDepth.CHANGES : null;
    entriesChanged = false;
    if (now >= checkNanos + (newPlan ? YIELD_NANOS : 0)) {
      depth = ReconcileDepth.DRIFT;
      if (now >= resyncNanos) {
        depth = ReconcileDepth.RESYNC;
        resyncNanos = now + DataPlane.RESYNC.toNanos();
      }
      checkedNanos = now;
      checkNanos = Math.min(now + IDLE_NANOS, resyncNanos);
    }
    return depth;
  }

  /** Records whether the pass left work undone, and whether it needs a check for another reason. */
  synchronized void finished(long now, boolean retry, boolean recheck) {
    retrying = retry;
    if (retry || recheck) {
      checkNanos = Math.min(checkNanos, now + DRIFT_NANOS);
    }
  }

  synchronized long nextPassNanos() {
    return Math.min(checkNanos, guardNanos);
  }
}
