package io.weft.overlay.policy;

import java.util.List;

/**
 * Whether policy allows a connection: the source's egress and the destination's ingress must both.
 */
public record Verdict(Decision egress, Decision ingress) {
  /**
   * The verdict for one direction.
   *
   * @param policies the policy that allows it, or all that isolate the endpoint if none does
   * @param rule the allowing rule's position in that policy and direction, from 1; 0 if none
   */
  public record Decision(boolean allowed, List<String> policies, int rule, String reason) {}

  /** Whether both directions allow it. */
  public boolean allowed() {
    return egress.allowed() && ingress.allowed();
  }

  /** The first direction that denies it, or else the last in which a rule allows it. */
  public Decision deciding() {
    return !egress.allowed() || (ingress.policies().isEmpty() && !egress.policies().isEmpty())
        ? egress
        : ingress;
  }

  /** The deciding reason, in one line. */
  public String text() {
    return deciding().reason();
  }
}
