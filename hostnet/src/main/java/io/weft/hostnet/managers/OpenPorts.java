package io.weft.hostnet.managers;

import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.manager.ApplyFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a port off its bridge if a policy newly isolates it, but its rules cannot be installed. The
 * previous rules would allow everything. {@link UnfilteredPorts} then keeps it off until they are.
 */
public final class OpenPorts {
  private final Kernel kernel;

  /** For each port whose rules are failing, the policy from before its first failure. */
  private final Map<String, DesiredPolicy> inForce = new HashMap<>();

  private @Nullable DesiredPolicy last;

  public OpenPorts(Kernel kernel) {
    this.kernel = kernel;
  }

  /** Call it after each attempt to enforce a policy, with the failures of that attempt. */
  public void close(DesiredPolicy policy, List<ApplyFailure> failures) {
    // The previous agent's rules are taken to match the first plan.
    DesiredPolicy before = Objects.requireNonNullElse(last, policy);
    last = policy;
    Set<String> failing =
        failures.stream()
            .flatMap(failure -> Stream.ofNullable(failure.device()))
            .collect(Collectors.toSet());
    inForce.keySet().retainAll(failing);
    if (failing.isEmpty()) {
      return;
    }
    for (FilterNetwork network : policy.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        String device = port.port().deviceName();
        if (failing.contains(device)
            && isOpen(inForce.computeIfAbsent(device, _ -> before), network, port)
            && kernel.link(device).filter(link -> link.master() != null).isPresent()) {
          // Without its bridge, a port that is up would deliver frames to the host itself.
          kernel.change(new KernelChange.SetUp(device, false));
          kernel.change(new KernelChange.SetMaster(device, null));
        }
      }
    }
  }

  /** Whether the port is to be isolated in a direction that the installed policy leaves open. */
  private static boolean isOpen(
      DesiredPolicy installed, FilterNetwork network, FilterNetwork.Port port) {
    for (FilterNetwork old : installed.networks()) {
      FilterNetwork.Port was = old.ports().get(port.port().endpointId());
      if (was != null && old.known()) {
        return Stream.of(PolicyDirection.values())
            .anyMatch(
                way ->
                    old.selecting(was, way).isEmpty() && !network.selecting(port, way).isEmpty());
      }
    }
    return false;
  }
}
