package io.weft.overlay.policy;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ServicePort;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Policy for published ports. A backend's host sees only the gateway that masquerades the client.
 * So the gateway's host checks the client's address, and the backend's host admits gateways.
 */
public final class PublishedAccess {
  /** The group of the gateways that publish ports. */
  static final String GATEWAYS = "publishers";

  private PublishedAccess() {}

  /** The outside addresses that may connect to a backend's port. */
  public static List<IpBlock> sources(
      List<Policy> policies, EndpointRecord backend, ServicePort port) {
    List<Policy> isolating =
        policies.stream()
            .filter(
                p ->
                    p.directions().containsKey(PolicyDirection.INGRESS)
                        && p.selects(backend.labels()))
            .toList();
    Map<String, PortRange> named = PolicyLabels.namedPorts(backend.labels());
    return isolating.isEmpty()
        ? IpBlock.ANY
        : isolating.stream()
            .flatMap(policy -> policy.rules(PolicyDirection.INGRESS).stream())
            .filter(rule -> PolicyEvaluator.covers(rule, named, target(port)))
            .flatMap(rule -> rule.peers().isEmpty() ? IpBlock.ANY.stream() : rule.blocks())
            .distinct()
            .toList();
  }

  /** The backend ports that a network's published ports lead to. */
  static List<PortRange> targets(RegistryView registry, Network network) {
    return registry.services().stream()
        .filter(service -> service.isBalanced() && service.network().equals(network.name()))
        .flatMap(service -> service.balancing().ports().stream())
        .filter(port -> port.published() != 0)
        .map(PublishedAccess::target)
        .distinct()
        .toList();
  }

  /**
   * The rules that admit gateways to the targets that these ingress rules open to an address block.
   */
  static Stream<FilterPolicy.Rule> gatewayRules(List<Policy.Rule> rules, List<PortRange> targets) {
    return rules.stream()
        .filter(rule -> !targets.isEmpty() && rule.blocks().findAny().isPresent())
        .map(
            rule ->
                new FilterPolicy.Rule(
                    List.of(GATEWAYS),
                    List.of(),
                    targets.stream()
                        .filter(port -> PolicyEvaluator.covers(rule, Map.of(), port))
                        .toList(),
                    rule.namedPorts()))
        .filter(rule -> !rule.allPorts());
  }

  private static PortRange target(ServicePort port) {
    return new PortRange(port.protocol(), port.target(), port.target());
  }
}
