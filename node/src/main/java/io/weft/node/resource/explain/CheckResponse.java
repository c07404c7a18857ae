package io.weft.node.resource.explain;

import io.weft.node.api.view.StepView;
import java.util.List;

/**
 * The result of a {@link CheckRequest}.
 *
 * @param rules for FIREWALL: the rules that may drop the traffic
 * @param endpoint for EXPOSED: the ID of the host's own endpoint, or empty; for LOOKUP: an address
 */
record CheckResponse(List<StepView> steps, List<DropRule> rules, String endpoint) {
  static CheckResponse of(StepView... steps) {
    return of(List.of(steps));
  }

  static CheckResponse of(List<StepView> steps) {
    return new CheckResponse(steps, List.of(), "");
  }
}
