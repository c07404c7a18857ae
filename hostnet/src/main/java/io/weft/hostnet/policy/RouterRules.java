package io.weft.hostnet.policy;

import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.RouterAddresses;
import java.net.Inet6Address;
import java.util.List;

/**
 * Policy for the traffic between a container and the Docker router. It passes the ordinary rules of
 * the container's port, with three differences:
 *
 * <ul>
 *   <li>No selector matches an outside peer, whatever address it claims.
 *   <li>The host and docker-proxy have the router's address, which hides their clients. Only a rule
 *       for everyone, or for exactly that address, admits them.
 *   <li>A container on several networks has its way out in only one, but the policies of all apply.
 * </ul>
 */
final class RouterRules {
  private static final String ADDRESSES = "router";

  private RouterRules() {}

  /** The ports whose traffic with the router is subject to the policies of other networks too. */
  static NamedSet shared(PolicyDirection direction) {
    return NamedSet.of(
        RoutedEgress.PREFIX + "router-" + direction,
        direction == PolicyDirection.INGRESS ? Field.OIFNAME : Field.IIFNAME);
  }

  /** Makes a forward chain enforce one direction. */
  static void enforceIn(Ruleset rules, Layout layout, DirectionRules shared, String base) {
    NamedSet ports = shared(shared.direction);
    if (layout.hasElements(ports.name())) {
      String chain = shared.direction + "-router";
      withRouter(rules.rule(base), shared.direction).in(ports).jump(chain);
      shared.acceptDiscovery(chain);
      RoutedEgress.decide(
          rules, layout, shared, chain, set -> NamedSet.of(set, ports.key().getFirst()));
    }
    shared.enforceIn(base);
  }

  /** Matches the frames whose peer is the router. */
  static RuleWriter withRouter(RuleWriter rule, PolicyDirection direction) {
    return rule.is(
        direction == PolicyDirection.INGRESS ? Field.SOURCE_MAC : Field.DESTINATION_MAC,
        RouterAddresses.MAC);
  }

  /**
   * Excludes the router's own address from a block of an ingress rule, unless the rule means it.
   */
  static RuleWriter exceptHidden(RuleWriter match, FilterPolicy.Rule rule, IpBlock block) {
    boolean ipv6 = block.cidr().isIpv6();
    return IpBlock.admitsHidden(rule.blocks(), block)
        ? match
        : match.notIn(NamedSet.of(SetNames.family(ADDRESSES, ipv6), Field.source(ipv6)));
  }

  static List<SetElement> addresses(DesiredPolicy desired) {
    return RouterAddresses.all(
            desired.networks().stream().flatMap(network -> network.subnets().stream()).toList())
        .stream()
        .map(
            ip ->
                SetElement.of(
                    SetNames.family(ADDRESSES, ip instanceof Inet6Address), ip.getAddress()))
        .toList();
  }
}
