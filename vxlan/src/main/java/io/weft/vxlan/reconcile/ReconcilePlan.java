package io.weft.vxlan.reconcile;

import io.weft.vxlan.kernel.KernelChange;
import java.util.List;

/**
 * The changes that bring the kernel to the desired state.
 *
 * @param changes in the order to apply them
 * @param missingPorts devices of desired local ports that do not exist; they are made by attaching
 * @param conflicts foreign devices that have one of Weft's names; their networks are left alone
 */
public record ReconcilePlan(
    List<KernelChange> changes, List<String> missingPorts, List<Conflict> conflicts) {

  /** Copies the lists. */
  public ReconcilePlan {
    changes = List.copyOf(changes);
    missingPorts = List.copyOf(missingPorts);
    conflicts = List.copyOf(conflicts);
  }
}
