package io.weft.hostnet.policy;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.ConntrackZones;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * All that the rules depend on. Endpoints are not part of it: they change only set elements.
 *
 * @param filledSets the sets that have elements, among those that get rules only then
 * @param gatewayLinks whether endpoints have gateway links, whose flows are sampled
 * @param anyIngress whether published ports need rules, because the cluster has an ingress policy
 * @param clientChecks see {@link HostRules}
 * @param keepTables whether the tables are needed even without networks
 */
record Layout(
    KernelSupport kernel,
    List<Network> networks,
    SortedSet<String> filledSets,
    boolean anyEgress,
    boolean anyIngress,
    List<List<IpBlock>> clientChecks,
    boolean gatewayLinks,
    boolean keepTables) {

  /**
   * A network on this host.
   *
   * @param restricted whether it has a policy, or had one before its policies became unknown
   * @param balanced whether it has services
   * @param gateway the addresses of its bridge
   */
  record Network(
      int vni,
      boolean restricted,
      boolean balanced,
      List<FilterPolicy> policies,
      List<IpPrefix> gateway,
      List<IpPrefix> subnets,
      RemoteChecks.Summary remote) {
    Network(
        int vni,
        boolean restricted,
        boolean balanced,
        List<FilterPolicy> policies,
        List<IpPrefix> gateway) {
      this(vni, restricted, balanced, policies, gateway, List.of(), RemoteChecks.Summary.NONE);
    }

    Network mapPolicies(UnaryOperator<FilterPolicy> change) {
      return new Network(
          vni,
          restricted,
          balanced,
          policies.stream().map(change).toList(),
          gateway,
          subnets,
          new RemoteChecks.Summary(
              remote.checks().stream().map(change).toList(), remote.allIsolated()));
    }

    boolean routed() {
      return !gateway.isEmpty();
    }
  }

  /** Local policies and remote checks. */
  Stream<FilterPolicy> policies() {
    return networks.stream()
        .flatMap(n -> Stream.concat(n.policies().stream(), n.remote().checks().stream()));
  }

  Layout mapPolicies(UnaryOperator<FilterPolicy> change) {
    return new Layout(
        kernel,
        networks.stream().map(n -> n.mapPolicies(change)).toList(),
        filledSets,
        anyEgress,
        anyIngress,
        clientChecks,
        gatewayLinks,
        keepTables);
  }

  boolean hasElements(String set) {
    return filledSets.contains(set);
  }

  boolean restricted() {
    return anyEgress || anyIngress || networks.stream().anyMatch(Network::restricted);
  }

  /** Whether a policy rejects what it denies, and the kernel lets it. */
  boolean rejects() {
    return kernel.flowLog() && policies().anyMatch(FilterPolicy::reject);
  }

  boolean needsTables() {
    return keepTables || anyEgress || anyIngress || !networks.isEmpty();
  }

  /** Whether the host's tables enforce any policy. */
  boolean stateful() {
    return kernel.hostSide() && restricted();
  }

  boolean filtersEgress() {
    return stateful()
        && (anyEgress
            || networks.stream()
                .flatMap(n -> n.policies().stream())
                .anyMatch(p -> p.direction() == PolicyDirection.EGRESS));
  }

  /** The conntrack zones of the networks with a policy or a service, by VNI. */
  SortedMap<Integer, Integer> zones() {
    SortedMap<Integer, Integer> zones =
        ConntrackZones.of(networks.stream().map(Network::vni).toList());
    for (Network network : networks) {
      if (!network.restricted() && !network.balanced()) {
        zones.remove(network.vni());
      } else if (network.routed()) {
        // NAT needs the host's zone; GatewayRules checks sources instead.
        zones.put(network.vni(), 0);
      }
    }
    return zones;
  }

  List<IpPrefix> gatewayOf(int vni) {
    return networks.stream()
        .filter(n -> n.vni() == vni)
        .flatMap(n -> n.gateway().stream())
        .toList();
  }

  PrefixSets prefixSets() {
    String start = SetNames.PREFIXES;
    return new PrefixSets(new TreeSet<>(filledSets.subSet(start, start + Character.MAX_VALUE)));
  }
}
