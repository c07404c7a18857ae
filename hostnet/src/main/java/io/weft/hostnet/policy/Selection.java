package io.weft.hostnet.policy;

import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A network's policies for one direction that have the same selector. They share their chains, so a
 * packet costs one lookup for all of them, and a change to one rewrites no other selector's rules.
 */
record Selection(Layout.Network network, String group, List<FilterPolicy> policies) {
  /** In units of {@link FilterPolicy#size}. */
  private static final int LARGE = 256;

  static List<Selection> all(Layout layout, PolicyDirection direction) {
    return layout.networks().stream()
        .flatMap(network ->
            network.policies().stream()
                .filter(policy -> policy.direction() == direction)
                .collect(
                    Collectors.groupingBy(
                        FilterPolicy::group, LinkedHashMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(each -> new Selection(network, each.getKey(), each.getValue())))
        .toList();
  }

  /** The set of the devices that the policies select. */
  String selected() {
    return SetNames.selected(network.vni(), group);
  }

  /**
   * The name of one of its chains. A large chain is named after its contents, so that a change
   * fills a new one. Unlike a replacement, that can be split into transactions that a user
   * namespace permits.
   */
  String chain(String purpose) {
    String contents =
        RuleBudget.size(policies) > LARGE ? SetNames.digest(policies.toString()) : group;
    return purpose + "-" + network.vni() + "-" + contents;
  }

  List<FilterPolicy.Rule> rules() {
    return policies.stream().flatMap(policy -> policy.rules().stream()).toList();
  }
}
