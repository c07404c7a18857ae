package io.weft.overlay.planner;

import io.weft.overlay.planner.Planner.Claimant;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.vxlan.desired.Allowance;
import io.weft.vxlan.ip.IpPrefix;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns one network's policies and its endpoints' labels into what each endpoint here takes. */
final class PolicyPlan {
  private static final List<IpPrefix> ANYBODY =
      List.of(IpPrefix.parse("0.0.0.0/0"), IpPrefix.parse("::/0"));

  private final List<Policy> policies;
  private final Map<InetAddress, Claimant> holders;

  /** Many endpoints here have the same rules, and the network's endpoints may be thousands. */
  private final Map<Policy.Rule, Allowance> resolved = new LinkedHashMap<>();

  /**
   * For one plan.
   *
   * @param holders who has each address: the labels of one that only claims it count for nothing
   */
  PolicyPlan(List<Policy> policies, Map<InetAddress, Claimant> holders) {
    this.policies = policies;
    this.holders = holders;
  }

  /** What the endpoint takes; absent where no policy selects it. */
  Optional<List<Allowance>> allowed(EndpointRecord endpoint) {
    List<Policy> selecting =
        policies.stream().filter(policy -> policy.select().matches(endpoint.labels())).toList();
    if (selecting.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        selecting.stream()
            .flatMap(policy -> policy.allow().stream())
            .distinct()
            .map(rule -> resolved.computeIfAbsent(rule, r -> new Allowance(sources(r), r.ports())))
            .toList());
  }

  private List<IpPrefix> sources(Policy.Rule rule) {
    IpPrefix cidr = rule.cidr();
    if (cidr != null) {
      return List.of(cidr);
    }
    LabelSelector from = rule.from();
    if (from == null) {
      return ANYBODY;
    }
    return holders.entrySet().stream()
        .filter(held -> from.matches(held.getValue().endpoint().labels()))
        .map(held -> IpPrefix.host(held.getKey()))
        .sorted()
        .toList();
  }
}
