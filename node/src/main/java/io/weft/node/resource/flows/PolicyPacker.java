package io.weft.node.resource.flows;

import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Packs one network's rules into uniquely named policies that fit the registry's limits. */
final class PolicyPacker {
  private final String network;
  private final List<PolicyDirection> directions;
  private final List<Policy> policies = new ArrayList<>();
  private final Set<String> names = new HashSet<>();
  private String stem = "";

  /**
   * Starts with no policy.
   *
   * @param directions those that each Kubernetes policy isolates, even without a rule
   */
  PolicyPacker(String network, List<PolicyDirection> directions) {
    this.network = network;
    this.directions = directions;
  }

  /**
   * Starts a policy without rules, and returns its name: the stem, with a number if that is taken.
   */
  String start(String stem, LabelSelector selector, boolean kubernetes) {
    this.stem = stem;
    String name = stem;
    for (int n = 2; !names.add(name); n++) {
      name = stem + "-" + n;
    }
    Map<PolicyDirection, List<Policy.Rule>> none = new TreeMap<>();
    if (kubernetes) {
      directions.forEach(direction -> none.put(direction, List.of()));
    }
    policies.add(new Policy(name, network, selector, none, kubernetes));
    return name;
  }

  /** Adds a rule to the last policy, or to another like it if that would exceed the limits. */
  void add(PolicyDirection direction, Policy.Rule rule) {
    Policy last = policies.getLast();
    if (PolicyCommands.defect(with(last, direction, rule).withAudit(true)).isPresent()) {
      start(stem, last.select(), last.kubernetes());
    }
    policies.add(with(policies.removeLast(), direction, rule));
  }

  /** The policies, in the order in which they were started. */
  List<Policy> policies() {
    return List.copyOf(policies);
  }

  private Policy with(Policy policy, PolicyDirection direction, Policy.Rule rule) {
    Map<PolicyDirection, List<Policy.Rule>> rules = new TreeMap<>(policy.directions());
    rules.put(direction, Stream.concat(policy.rules(direction).stream(), Stream.of(rule)).toList());
    return new Policy(policy.name(), policy.network(), policy.select(), rules, policy.kubernetes())
        .withReject(policy.reject() || rule.hasDomains())
        .withFilterPublished(policy.filterPublished());
  }

  /** Makes the last policy, which must have an ingress rule, filter published ports. */
  void filterPublished() {
    policies.add(policies.removeLast().withFilterPublished(true));
  }
}
