package io.weft.node.api.view;

import java.util.List;

/**
 * Which workloads talk to which.
 *
 * @param gaps why flows may be missing; empty if nothing was missed
 */
public record WorkloadFlowsView(List<WorkloadFlowView> flows, List<String> gaps) {
  public WorkloadFlowsView {
    flows = List.copyOf(flows);
    gaps = List.copyOf(gaps);
  }

  public static WorkloadFlowsView missing(String cause) {
    return new WorkloadFlowsView(List.of(), List.of(cause));
  }
}
