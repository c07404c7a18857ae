package io.weft.hostnet.policy;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.RouterAddresses;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Policy for the traffic between a container and the Docker router. It passes the ordinary rules of
 * the container's port, with three differences:
 *
 * <ul>
 *   <li>No selector matches an outside peer, whatever address it claims.
 *   <li>The router's addresses stand for the host, and hide docker-proxy's clients. Only a rule for
 *       the host, for every address or for exactly such an address allows them; see {@link
 *       HostRules}.
 *   <li>A container on several networks has its way out in only one, but the policies of all apply.
 * </ul>
 */
final class RouterRules {

  private RouterRules() {}

  /** The ports whose traffic with the router is subject to the policies of other networks too. */
  static NamedSet shared(PolicyDirection direction) {
    return NamedSet.of(
        RoutedEgress.PREFIX + "router-" + direction,
        direction == PolicyDirection.INGRESS ? Field.OIFNAME : Field.IIFNAME);
  }

  /** Makes a forward chain enforce one direction. */
  static void enforceIn(Ruleset rules, Layout layout, DirectionRules shared, String base) {
    if (shared.direction == PolicyDirection.INGRESS && layout.anyIngress()) {
      String chain = "ingress-unlisted";
      withRouter(rules.rule(base), shared.direction)
          .in(NamedSet.of(HostRules.UNLISTED, Field.OIFNAME))
          .jump(chain);
      shared.acceptReplies(chain);
      shared.acceptDiscovery(chain);
      withOwnAddress(
              rules,
              chain,
              shared.direction,
              layout.networks().stream().flatMap(n -> n.subnets().stream()).toList())
          .forEach(rule -> rule.get().drop());
    }
    decideShared(rules, layout, shared, () -> withRouter(rules.rule(base), shared.direction));
    shared.enforceIn(base);
  }

  /** Subjects the frames that a rule matches to the policies of all their container's networks. */
  static void decideShared(
      Ruleset rules, Layout layout, DirectionRules shared, Supplier<RuleWriter> rule) {
    NamedSet ports = shared(shared.direction);
    if (layout.hasElements(ports.name())) {
      String chain = shared.direction + "-router";
      if (rules.chain(chain)) {
        shared.acceptDiscovery(chain);
        RoutedEgress.decide(
            rules, layout, shared, chain, set -> NamedSet.of(set, ports.key().getFirst()));
      }
      rule.get().in(ports).jump(chain);
    }
  }

  /** Matches the frames whose peer is the router. */
  static RuleWriter withRouter(RuleWriter rule, PolicyDirection direction) {
    return rule.is(
        direction == PolicyDirection.INGRESS ? Field.SOURCE_MAC : Field.DESTINATION_MAC,
        RouterAddresses.MAC);
  }

  /**
   * Starts a rule for each of the router's own addresses, which are the only ones of the network
   * that it uses.
   */
  static Stream<Supplier<RuleWriter>> withOwnAddress(
      Ruleset rules, String chain, PolicyDirection direction, List<IpPrefix> subnets) {
    return Stream.concat(subnets.stream(), Stream.of(SourceRules.LINK_LOCAL))
        .map(own ->
            () -> {
              RuleWriter rule = withRouter(rules.rule(chain), direction);
              return direction == PolicyDirection.INGRESS ? rule.from(own) : rule.to(own);
            });
  }
}
