package io.weft.vxlan.reconcile;

import io.weft.vxlan.kernel.ChangeFailure;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a reconciliation.
 *
 * @param plan what had to change
 * @param failures which of the plan's changes the kernel refused
 * @param damage descriptions of external changes: state that matched neither this desired state nor
 *     the previous one
 */
public record ReconcileReport(
    ReconcilePlan plan, List<ChangeFailure> failures, List<String> damage) {

  /** Copies the lists. */
  public ReconcileReport {
    failures = List.copyOf(failures);
    damage = List.copyOf(damage);
  }

  /** Describes each difference from the desired state; empty when there was nothing to change. */
  public List<String> found() {
    return Damage.of(plan.changes());
  }

  /** Whether the kernel now is as desired, as far as networks go. */
  public boolean converged() {
    return failures.isEmpty() && plan.conflicts().isEmpty();
  }

  public ApplyReport toApplyReport() {
    List<ApplyFailure> all = new ArrayList<>();
    plan().conflicts().forEach(c -> all.add(new ApplyFailure(c.device(), c.text())));
    failures().forEach(f -> all.add(new ApplyFailure(f.change().device(), f.toString())));
    return new ApplyReport(found(), damage(), all);
  }
}
