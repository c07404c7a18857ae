package io.weft.node.resource.flows;

import io.weft.overlay.registry.Assertion;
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
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Packs one network's rules and tests into uniquely named policies that fit the registry's limits.
 */
final class PolicyPacker {
  private final String network;
  private final List<Policy> policies = new ArrayList<>();
  private final Set<String> names = new HashSet<>();
  private String stem = "";

  PolicyPacker(String network) {
    this.network = network;
  }

  /**
   * Starts a policy that isolates nothing yet, and returns its name: the stem, with a number if
   * that is taken.
   */
  String start(String stem, LabelSelector selector, boolean kubernetes) {
    this.stem = stem;
    String name = stem;
    for (int n = 2; !names.add(name); n++) {
      name = stem + "-" + n;
    }
    policies.add(new Policy(name, network, selector, Map.of(), kubernetes));
    return name;
  }

  /** Adds rules, or with none just the isolation. */
  void add(PolicyDirection direction, List<Policy.Rule> added) {
    change(policy -> {
      Map<PolicyDirection, List<Policy.Rule>> rules = new TreeMap<>(policy.directions());
      rules.put(
          direction, Stream.concat(policy.rules(direction).stream(), added.stream()).toList());
      return new Policy(policy.name(), network, policy.select(), rules, policy.kubernetes())
          .withReject(policy.reject() || added.stream().anyMatch(Policy.Rule::hasDomains));
    });
  }

  void add(Assertion test) {
    change(policy ->
        policy.withTests(Stream.concat(policy.tests().stream(), Stream.of(test)).toList()));
  }

  /** Changes the last policy, or another like it if that would exceed the limits. */
  private void change(UnaryOperator<Policy> change) {
    Policy last = policies.getLast();
    if (PolicyCommands.defect(change.apply(last).withAudit(true)).isPresent()) {
      start(stem, last.select(), last.kubernetes());
    }
    policies.add(change.apply(policies.removeLast()));
  }

  /** The policies, in the order in which they were started. */
  List<Policy> policies() {
    return List.copyOf(policies);
  }
}
