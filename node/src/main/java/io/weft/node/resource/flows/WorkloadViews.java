package io.weft.node.resource.flows;

import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadView;
import io.weft.overlay.labels.LabelServices;
import io.weft.overlay.policy.Party;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.vxlan.desired.DomainPeer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups the parties of flows into workloads. */
final class WorkloadViews {
  /** Labels that stay the same across replicas and releases, most general first. */
  private static final List<String> KEYS =
      List.of(
          PolicyLabels.NAMESPACE + "kubernetes.io/metadata.name",
          "com.docker.compose.project",
          "com.docker.compose.service",
          "app.kubernetes.io/instance",
          "app.kubernetes.io/name",
          "app.kubernetes.io/component",
          "k8s-app",
          "app",
          "component",
          "tier",
          "role");

  private WorkloadViews() {}

  /**
   * A flow's destination. A failed lookup is marked, since refusing it breaks nothing that works
   * now.
   */
  static WorkloadView destination(Connection flow, List<String> moreKeys) {
    WorkloadView to = byName(flow.to(), moreKeys);
    return flow.isFailedLookup()
        ? new WorkloadView(
            to.name() + WorkloadFlowView.UNRESOLVED, to.labels(), null, false, to.domain())
        : to;
  }

  /**
   * Groups a party by its domain, if it has one. A private address stays separate from the domain's
   * other addresses, since a rule must list it.
   */
  static WorkloadView byName(Party party, List<String> moreKeys) {
    String domain = party.domain();
    if (domain == null) {
      return of(party, moreKeys);
    }
    String address =
        party.unresolved() || DomainPeer.isPublic(party.address().toInetAddress())
            ? null
            : party.address().toString();
    return new WorkloadView(
        address == null ? domain : domain + " (" + address + ")",
        Collections.emptySortedMap(),
        address,
        false,
        domain);
  }

  static WorkloadView of(Party party, List<String> moreKeys) {
    EndpointRecord endpoint = party.selectable();
    if (endpoint == null && party.role() != Party.Role.PEER) {
      return WorkloadView.HOST;
    }
    Map<String, String> all = endpoint == null ? Map.of() : endpoint.labels();
    List<String> keys =
        Stream.concat(KEYS.stream(), moreKeys.stream()).filter(all::containsKey).toList();
    if (keys.isEmpty() && all.containsKey(LabelServices.NAME)) {
      keys = List.of(LabelServices.NAME);
    }
    SortedMap<String, String> labels = new TreeMap<>(all);
    labels.keySet().retainAll(keys);
    return keys.isEmpty()
        ? new WorkloadView(
            new Party(party.address(), party.endpoint()).name(),
            labels,
            party.address().toString(),
            endpoint != null,
            null)
        : new WorkloadView(
            keys.stream().map(all::get).distinct().collect(Collectors.joining("/")),
            labels,
            null,
            true,
            null);
  }
}
