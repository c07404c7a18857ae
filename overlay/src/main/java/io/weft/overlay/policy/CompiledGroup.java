package io.weft.overlay.policy;

import io.weft.collect.PersistentMap;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.StoredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PolicyGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Compiles the policies of one selector for the data plane. */
record CompiledGroup(
    String id,
    boolean selectsAll,
    PersistentMap<String, StoredPolicy> policies,
    List<PublishedAccess.Target> published,
    Set<String> nodeGroups)
    implements PolicyGroup {
  @Override
  public List<FilterPolicy> compile() {
    List<FilterPolicy> compiled = new ArrayList<>();
    policies.forEach((name, stored) -> {
      Policy policy = stored.policy();
      policy
          .directions()
          .forEach((direction, rules) ->
              compiled.add(
                  new FilterPolicy(
                      name,
                      id,
                      direction,
                      rules(direction, rules),
                      policy.reject() && direction == PolicyDirection.EGRESS)));
    });
    return compiled;
  }

  private List<FilterPolicy.Rule> rules(PolicyDirection direction, List<Policy.Rule> rules) {
    return Stream.concat(
            rules.stream().map(rule -> rule(direction, rule)),
            PublishedAccess.gatewayRules(
                rules, direction == PolicyDirection.INGRESS ? published : List.of()))
        .toList();
  }

  private FilterPolicy.Rule rule(PolicyDirection direction, Policy.Rule rule) {
    Stream<String> nodes =
        direction == PolicyDirection.INGRESS && !nodeGroups.isEmpty()
            ? rule.blocks().map(NodeAddresses::group).filter(nodeGroups::contains)
            : Stream.of();
    return new FilterPolicy.Rule(
        Stream.of(
                rule.selectors().map(LabelSelector::id),
                nodes,
                rule.namesHost() ? Stream.of(FilterNetwork.HOST) : Stream.<String>of())
            .flatMap(groups -> groups)
            .toList(),
        rule.peers().isEmpty() ? IpBlock.ANY : rule.blocks().toList(),
        rule.ports(),
        rule.namedPorts(),
        rule.domains().toList());
  }
}
