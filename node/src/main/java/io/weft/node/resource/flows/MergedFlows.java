package io.weft.node.resource.flows;

import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.api.view.WorkloadView;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.Scope;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Combines the hosts' reports, trusting each only within its scope. */
final class MergedFlows {
  static final String TRUNCATED =
      "there are too many flows to list; choose one network or a shorter period";
  private static final int MAX_FLOWS = 16_384;
  private static final int MAX_GAPS_PER_HOST = 16;

  private final FlowQuery query;
  private final Map<List<Object>, WorkloadFlowView> flows = new LinkedHashMap<>();
  private final Map<List<Object>, WorkloadFlowView> lookups = new LinkedHashMap<>();
  private final Map<List<Object>, String> untrusted = new HashMap<>();
  private final Set<String> gaps = new TreeSet<>();

  MergedFlows(FlowQuery query) {
    this.query = query;
  }

  void addGap(String gap) {
    gaps.add(gap);
  }

  void add(String host, Scope scope, WorkloadFlowsView report) {
    report.gaps().stream()
        .limit(MAX_GAPS_PER_HOST)
        .forEach(gap -> gaps.add(host + ": " + InputText.excerpt(gap)));
    for (WorkloadFlowView flow : report.flows()) {
      if (!query.covers(flow.network()) || !scope.allowsNetwork(flow.network())) {
        continue;
      }
      if (flow.lookup()) {
        if (lookups.size() < MAX_FLOWS && mayRun(scope, flow.from())) {
          flow.addTo(lookups);
        } else if (flow.passed()) {
          gaps.add(
              lookups.size() < MAX_FLOWS
                  ? host + ": omitted lookups outside its scope"
                  : TRUNCATED);
        }
      } else if (flows.size() + untrusted.size() >= MAX_FLOWS) {
        gaps.add(TRUNCATED);
      } else if (!flow.passed() || mayRun(scope, flow.to().endpoint() ? flow.to() : flow.from())) {
        flow.addTo(flows);
      } else {
        untrusted.put(flow.key(), host);
      }
    }
  }

  /**
   * Whether a host's scope allows this workload. A scope that restricts labels excludes unlabelled
   * endpoints, since a rule for one would also open those of other hosts.
   */
  private static boolean mayRun(Scope scope, WorkloadView workload) {
    return workload.labels().isEmpty()
        ? scope.endpointLabels().isEmpty()
        : workload.labels().entrySet().stream()
            .allMatch(label -> scope.allowsEndpointLabel(label.getKey(), label.getValue()));
  }

  WorkloadFlowsView view() {
    untrusted.forEach((key, host) -> {
      if (!flows.containsKey(key)) {
        gaps.add(host + ": omitted flows outside its scope that no other host reports");
      }
    });
    return new WorkloadFlowsView(
        Stream.concat(flows.values().stream(), lookups.values().stream())
            .sorted(
                Comparator.comparing(WorkloadFlowView::network)
                    .thenComparing(f -> f.from().name())
                    .thenComparing(f -> f.to().name())
                    .thenComparing(WorkloadFlowView::port)
                    .thenComparing(WorkloadFlowView::passed))
            .toList(),
        List.copyOf(gaps));
  }
}
