package io.weft.overlay.planner;

import io.weft.vxlan.desired.DesiredState;
import java.util.List;

/**
 * The planner's output.
 *
 * @param desired for the data plane
 * @param findings what was left out, and why; sorted as found, the same for equal inputs
 * @param networks the endpoints behind each desired network
 */
public record Plan(DesiredState desired, List<Finding> findings, List<NetworkEndpoints> networks) {
  /** Copies the list. */
  public Plan {
    findings = List.copyOf(findings);
  }
}
