package io.weft.overlay.planner;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryView;
import io.weft.vxlan.desired.Allowance;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.ip.IpPrefix;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Turns one network's policies and its endpoints' labels into what each endpoint here takes. */
public final class PolicyPlan {
  private static final List<IpPrefix> ANYBODY =
      List.of(IpPrefix.parse("0.0.0.0/0"), IpPrefix.parse("::/0"));

  private final List<Policy> policies;
  private final Map<InetAddress, PlacedEndpoint> holders;

  /** Many endpoints here have the same rules, and the network's endpoints may be thousands. */
  private final Map<Policy.Rule, Allowance> resolved = new LinkedHashMap<>();

  /**
   * For one plan.
   *
   * @param holders who has each address: the labels of one that only claims it count for nothing
   */
  PolicyPlan(List<Policy> policies, Map<InetAddress, PlacedEndpoint> holders) {
    this.policies = policies;
    this.holders = holders;
  }

  /** Adds the filters to a plan. A selected port stays closed until it has a namespace for one. */
  public static DesiredState addTo(
      Plan plan, RegistryView registry, UnaryOperator<String> namespaces) {
    long revision = registry.policyRevision();
    if (revision == 0) {
      return plan.desired();
    }
    List<PortFilter> filters = new ArrayList<>();
    List<DesiredNetwork> networks = new ArrayList<>(plan.desired().networks());
    for (NetworkEndpoints network : plan.networks()) {
      if (network.known().isEmpty()) {
        continue;
      }
      PolicyPlan policies =
          new PolicyPlan(registry.policiesOf(network.known().get()), network.holders());
      for (EndpointRecord endpoint : network.local().values()) {
        LocalPort port = new LocalPort(endpoint.id(), endpoint.mac());
        String netns = namespaces.apply(endpoint.id());
        if (!netns.isEmpty()) {
          filters.add(new PortFilter(port, netns, revision, policies.allowed(endpoint)));
        } else if (policies.allowed(endpoint).isPresent()) {
          networks.replaceAll(n -> n.withPorts(n.portsByDevice().without(port.deviceName())));
        }
      }
    }
    return new DesiredState(plan.desired().localVtep(), networks, plan.desired().tunnels())
        .filtered(filters);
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
