package io.weft.vxlan.reconcile;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelSnapshot;
import io.weft.vxlan.kernel.VxlanFactory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Reconciler} on what has changed since its last pass, in the desired state or in the
 * kernel. It makes the same changes as a full pass would.
 */
public final class IncrementalReconciler {
  private final Reconciler reconciler;
  private final Kernel kernel;
  private final VxlanFactory factory;
  private @Nullable DesiredState lastDesired;
  private @Nullable KernelSnapshot lastActual;
  private DirtySet unresolved = new DirtySet();

  /** The first pass is a full one. */
  public IncrementalReconciler(Reconciler reconciler, Kernel kernel, VxlanFactory factory) {
    this.reconciler = reconciler;
    this.kernel = kernel;
    this.factory = factory;
  }

  /** Makes the next pass dump the kernel and compare everything. */
  public void resync() {
    kernel.resync();
    lastActual = null;
  }

  /** Runs one pass. Changes that the kernel refuses are retried in the next. */
  public ReconcileReport reconcile(DesiredState desired) {
    KernelSnapshot actual = kernel.snapshot();
    DesiredState before = lastDesired;
    DirtySet dirty = unresolved;
    if (before == null || lastActual == null) {
      dirty = DirtySet.everything(desired, actual);
    } else {
      dirty.addDiff(before, desired);
      dirty.addDiff(lastActual, actual);
    }
    DirtySet next = new DirtySet();
    ReconcilePlan plan = reconciler.plan(desired, actual, dirty, next);
    List<KernelChange> overdue =
        before == null || plan.changes().isEmpty()
            ? List.of()
            : reconciler.plan(before, actual, dirty, new DirtySet()).changes();
    // A change that fails, or that someone undoes at once, would not show in the next diff.
    plan.changes().forEach(next::addTarget);
    unresolved = next;
    lastDesired = desired;
    lastActual = actual;
    return new ReconcileReport(
        plan,
        Reconciler.apply(kernel, factory, plan),
        overdue.isEmpty() ? List.of() : Damage.inBoth(overdue, plan.changes()));
  }
}
