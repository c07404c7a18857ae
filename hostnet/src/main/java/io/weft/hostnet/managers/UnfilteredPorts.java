package io.weft.hostnet.managers;

import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.manager.ApplyFailure;
import java.util.List;

/**
 * Keeps a port off its bridge until its policy is installed (INV-POL-1). The kernel shows which
 * ports are still waiting, so they keep waiting after the agent restarts.
 */
public final class UnfilteredPorts {
  private UnfilteredPorts() {}

  /** The plan without the ports whose filter failed, except those already on their bridge. */
  public static DesiredState withhold(
      Kernel kernel, DesiredState plan, List<ApplyFailure> failures) {
    if (failures.isEmpty()) {
      return plan;
    }
    return plan.withNetworks(
        plan.networks().stream().map(network -> withhold(kernel, network, failures)).toList());
  }

  private static DesiredNetwork withhold(
      Kernel kernel, DesiredNetwork network, List<ApplyFailure> failures) {
    DesiredNetwork kept = network;
    for (ApplyFailure failure : failures) {
      String device = failure.device();
      if (device != null
          && kept.portsByDevice().containsKey(device)
          && kernel
              .link(device)
              .map(LinkState::master)
              .filter(network.bridgeName()::equals)
              .isEmpty()) {
        kept = kept.withPorts(kept.portsByDevice().without(device));
      }
    }
    return kept;
  }
}
