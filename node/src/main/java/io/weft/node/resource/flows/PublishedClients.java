package io.weft.node.resource.flows;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadView;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Suggests the rules for one workload's flows through the ports that Docker publishes. */
record PublishedClients(List<WorkloadFlowView> flows, PolicyIndex existing) {
  List<Policy.Rule> rules(Consumer<String> note) {
    Set<Policy.Rule> rules = new LinkedHashSet<>();
    for (WorkloadFlowView flow : flows) {
      List<PortRange> port = List.of(PortRange.parse(flow.port()));
      String what = flow.to().name() + " " + flow.port();
      String address = flow.from().address();
      if (address == null && !flow.from().equals(WorkloadView.OUTSIDE)) {
        rules.add(Policy.Rule.ofHost(port));
        note.accept(
            what
                + " admits its host; add a 'cidr' rule for any IPv6 clients, which docker-proxy hides behind the host");
      } else if (address != null && !isPublic(flow.port())) {
        rules.add(
            Policy.Rule.of(null, IpPrefix.host(IpAddress.parse(address).toInetAddress()), port));
        note.accept(what + " is published, and admits only the clients that were observed");
      } else {
        Policy.Rule everyone = Policy.Rule.of(null, null, port);
        boolean outside = flow.from().equals(WorkloadView.OUTSIDE);
        // Never open a filtered port further.
        List<Policy.Rule> admitted =
            outside && flow.policies().isEmpty() ? List.of(everyone) : current(flow, port);
        rules.addAll(admitted);
        if (outside && admitted.contains(everyone)) {
          note.accept(
              what
                  + " is published to clients that were not told apart, so its rule admits everyone");
        }
      }
    }
    return List.copyOf(rules);
  }

  private List<Policy.Rule> current(WorkloadFlowView flow, List<PortRange> port) {
    return flow.policies().stream()
        .flatMap(name -> existing.named(flow.network(), name).stream())
        .flatMap(policy -> policy.rules(PolicyDirection.INGRESS).stream())
        .filter(r ->
            r.portCount() == 0 || r.ports().stream().anyMatch(p -> p.contains(port.getFirst())))
        .flatMap(rule ->
            rule.peers().isEmpty()
                ? Stream.of(Policy.Rule.of(null, null, port))
                : rule.blocks()
                    .filter(block -> block.except().isEmpty())
                    .map(block -> Policy.Rule.of(null, block.cidr(), port)))
        .toList();
  }

  private boolean isPublic(String port) {
    return flows.stream()
        .anyMatch(f -> f.from().equals(WorkloadView.OUTSIDE) && f.port().equals(port));
  }
}
