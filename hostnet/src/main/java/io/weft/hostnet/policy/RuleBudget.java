package io.weft.hostnet.policy;

import io.weft.collect.PersistentMap;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Bounds the rules of local endpoints. An endpoint whose policies do not fit stays isolated and
 * gets none of their rules. The smallest tenants are admitted first, so a large one displaces no
 * other.
 */
final class RuleBudget {
  /**
   * The rule limit for one endpoint, in units of {@link FilterPolicy#size}. It covers everything
   * that feature level 2 allows.
   */
  static final int PER_ENDPOINT = 5_120;

  static final int PER_NETWORK = 20_480;

  /** The ID of a policy from Kubernetes is NETWORK/k8s_NAMESPACE_NAME. */
  private static final Pattern NAMESPACE = Pattern.compile("/k8s_[^_]+_");

  /**
   * The endpoints that the same policies select. Outside a namespace, they are their own tenant.
   */
  private record Demand(
      List<FilterNetwork.Port> ports, List<FilterPolicy> policies, int size, String tenant) {}

  private SortedMap<String, String> overLimit = new TreeMap<>();
  private Set<String> closed = Set.of();
  private DesiredPolicy requested = DesiredPolicy.NONE;
  private DesiredPolicy fitted = DesiredPolicy.NONE;

  DesiredPolicy fit(DesiredPolicy desired) {
    if (!desired.equals(requested)) {
      overLimit = new TreeMap<>();
      closed = new HashSet<>();
      fitted =
          new DesiredPolicy(
              desired.revision(),
              desired.networks().stream().map(this::fit).toList(),
              desired.anyEgress(),
              desired.restored(),
              desired.owner(),
              desired.keepTables(),
              desired.anyIngress());
    }
    requested = desired;
    return fitted;
  }

  private FilterNetwork fit(FilterNetwork network) {
    if (size(network.policies()) <= PER_ENDPOINT) {
      return network;
    }
    Set<String> admitted = new HashSet<>();
    List<FilterPolicy> policies = new ArrayList<>();
    PersistentMap<String, FilterNetwork.Port> ports = network.ports();
    int room = PER_NETWORK;
    for (Demand demand : demands(network)) {
      List<FilterPolicy> added =
          demand.policies().stream().filter(p -> !admitted.contains(p.group())).toList();
      if (demand.size() <= PER_ENDPOINT && size(added) <= room) {
        room -= size(added);
        policies.addAll(added);
        added.forEach(policy -> admitted.add(policy.group()));
        continue;
      }
      // A policy that also serves an admitted endpoint is not the cause.
      String largest =
          Collections.max(
                  added.isEmpty() ? demand.policies() : added,
                  Comparator.comparingInt(FilterPolicy::size))
              .name();
      overLimit.put(largest, reason(demand));
      List<PolicyDirection> directions =
          demand.policies().stream().map(FilterPolicy::direction).distinct().toList();
      String group = SetNames.digest(directions + largest);
      if (admitted.add(group)) {
        directions.forEach(d -> policies.add(new FilterPolicy(largest, group, d, List.of())));
      }
      for (FilterNetwork.Port port : demand.ports()) {
        closed.add(port.port().endpointId());
        ports = ports.with(port.port().endpointId(), onlyIn(group, port));
      }
    }
    policies.sort(Comparator.comparing(FilterPolicy::name));
    return new FilterNetwork(
        network.vni(),
        network.known(),
        policies,
        ports,
        network.addresses(),
        network.gateway(),
        network.preserved(),
        network.catalog(),
        network.subnets());
  }

  DesiredPolicy fitted() {
    return fitted;
  }

  /** The IDs of the endpoints that did not fit. */
  Set<String> closed() {
    return closed;
  }

  /** The largest policy of each endpoint that did not fit, with the reason. */
  SortedMap<String, String> overLimit() {
    return overLimit;
  }

  private static List<Demand> demands(FilterNetwork network) {
    Map<String, List<FilterPolicy>> byGroup =
        network.policies().stream().collect(Collectors.groupingBy(FilterPolicy::group));
    Map<List<String>, Demand> demands = new LinkedHashMap<>();
    for (FilterNetwork.Port port : network.ports().values()) {
      demands
          .computeIfAbsent(port.identity().groups(), groups -> demand(groups, byGroup))
          .ports()
          .add(port);
    }
    Map<String, Set<String>> groupsByTenant = new HashMap<>();
    demands.forEach((groups, demand) ->
        groupsByTenant.computeIfAbsent(demand.tenant(), _ -> new HashSet<>()).addAll(groups));
    Map<String, Integer> totals = new HashMap<>();
    groupsByTenant.forEach(
        (tenant, groups) -> totals.put(tenant, demand(List.copyOf(groups), byGroup).size()));
    return demands.values().stream()
        .sorted(
            Comparator.comparingInt((Demand d) -> totals.getOrDefault(d.tenant(), 0))
                .thenComparingInt(Demand::size))
        .toList();
  }

  private static Demand demand(List<String> groups, Map<String, List<FilterPolicy>> byGroup) {
    List<FilterPolicy> policies =
        groups.stream().flatMap(group -> byGroup.getOrDefault(group, List.of()).stream()).toList();
    String tenant =
        policies.stream()
            .flatMap(policy -> NAMESPACE.matcher(policy.name()).results())
            .map(MatchResult::group)
            .findFirst()
            .orElseGet(groups::toString);
    return new Demand(new ArrayList<>(), policies, size(policies), tenant);
  }

  private static String reason(Demand demand) {
    return "an endpoint that it selects is isolated, because its policies need %d rules and %s"
        .formatted(
            demand.size(),
            demand.size() > PER_ENDPOINT
                ? "the limit is " + PER_ENDPOINT
                : "this host has reached its limit of " + PER_NETWORK);
  }

  private static FilterNetwork.Port onlyIn(String group, FilterNetwork.Port port) {
    FilterNetwork.Identity old = port.identity();
    return new FilterNetwork.Port(
        port.port(),
        new FilterNetwork.Identity(
            old.localId(), old.mac(), old.allowed(), List.of(group), old.namedPorts()));
  }

  static int size(Collection<FilterPolicy> policies) {
    return policies.stream().mapToInt(FilterPolicy::size).sum();
  }
}
