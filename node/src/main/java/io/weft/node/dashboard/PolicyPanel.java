package io.weft.node.dashboard;

import io.weft.node.api.Json;
import io.weft.node.dashboard.DashboardState.PolicyRow;
import io.weft.node.resource.policies.PolicyResource;
import java.util.List;

/** Puts policies and denials into words. */
final class PolicyPanel {
  private PolicyPanel() {}

  static DashboardState.Policies of(PolicyResource policies) {
    return new DashboardState.Policies(
        "",
        policies.listPolicies(true).policies().stream()
            .map(
                p ->
                    new PolicyRow(
                        p.name(),
                        p.network(),
                        p.select().toString(),
                        p.allow().stream().map(Json::line).toList()))
            .toList(),
        List.of());
  }
}
