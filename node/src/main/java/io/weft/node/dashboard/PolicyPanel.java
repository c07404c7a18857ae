package io.weft.node.dashboard;

import io.weft.node.api.ApiException;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.PolicyStatusView;
import io.weft.node.dashboard.DashboardState.PolicyRow;
import io.weft.node.resource.flows.FlowResource;
import io.weft.node.resource.policies.PolicyResource;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts policies and denials into words. */
final class PolicyPanel {
  private static final int MAX_DENIALS = 50;
  private static final int MAX_REFUSED_LOOKUPS = 20;
  private static final int MAX_POLICIES = 1_024;
  private static final int MAX_RULES = 10;

  private PolicyPanel() {}

  static DashboardState.Policies of(
      PolicyIndex policies, PolicyResource resource, FlowResource flows) {
    PolicyStatusView status = resource.getPolicyStatus();
    List<PolicyRow> rows =
        policies
            .all()
            .limit(MAX_POLICIES)
            .map(
                p ->
                    new PolicyRow(
                        p.name() + (p.audit() ? " (audit)" : ""),
                        p.network(),
                        p.select().toString(),
                        rules(p),
                        status.denied().get(p.id())))
            .collect(Collectors.toCollection(ArrayList::new));
    if (policies.size() > MAX_POLICIES) {
      String more = "and " + (policies.size() - MAX_POLICIES) + " more";
      rows.add(new PolicyRow(more, "", "see 'weft policy ls'", List.of(), null));
    }
    return new DashboardState.Policies(status.mode(), status.spoofed(), rows, denials(flows));
  }

  private static List<String> rules(Policy policy) {
    List<String> lines = new ArrayList<>();
    policy
        .directions()
        .forEach(
            (direction, rules) -> {
              boolean ingress = direction == PolicyDirection.INGRESS;
              if (rules.isEmpty()) {
                lines.add(ingress ? "no ingress" : "no egress");
              }
              rules.stream()
                  .limit(MAX_RULES)
                  .forEach(
                      rule ->
                          lines.add(
                              rule.portsText() + (ingress ? " from " : " to ") + rule.peersText()));
              if (rules.size() > MAX_RULES) {
                lines.add("and " + (rules.size() - MAX_RULES) + " more");
              }
            });
    return lines;
  }

  /** The latest denial of each source, destination and port; null if the kernel reports none. */
  private static @Nullable List<FlowView> denials(FlowResource resource) {
    Map<List<String>, FlowView> latest = new LinkedHashMap<>();
    try {
      for (FlowView flow : resource.listFlows(0, true, true).flows().reversed()) {
        latest.putIfAbsent(List.of(flow.network(), flow.from(), flow.to(), flow.port()), flow);
      }
    } catch (ApiException _) {
      return null;
    }
    return Stream.concat(
            latest.values().stream().filter(flow -> !flow.lookup()).limit(MAX_DENIALS),
            latest.values().stream().filter(FlowView::lookup).limit(MAX_REFUSED_LOOKUPS))
        .toList();
  }
}
