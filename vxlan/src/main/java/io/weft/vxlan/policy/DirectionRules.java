package io.weft.vxlan.policy;

import static io.weft.vxlan.nftables.Field.DESTINATION_PORT;
import static io.weft.vxlan.nftables.Field.PROTOCOL;
import static io.weft.vxlan.policy.Protocols.FAMILIES;
import static io.weft.vxlan.policy.Protocols.icmpv6;

import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.nftables.Field;
import io.weft.vxlan.nftables.NamedSet;
import io.weft.vxlan.nftables.RuleWriter;
import io.weft.vxlan.nftables.Ruleset;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The chains that decide one direction of an isolated device's traffic.
 *
 * <pre>
 * chain ingress      { replies, cached verdicts, ARP, ND: accept
 *                      oifname &#64;selected-S jump policy-P; ...; jump deny-ingress }
 * chain policy-P     { ip saddr &#64;all-peers-T jump ports-Q; ... }
 * chain ports-Q      { tcp dport 5432 jump allow-ingress; ... }
 * chain deny-ingress { oifname &#64;selected-S counter name denied-P; ...; log; drop }
 * </pre>
 */
final class DirectionRules {
  /** With more peers and ports than this, a cache lookup is cheaper than the rules. */
  private static final int CACHE_THRESHOLD = 8;

  /** Bounds how long a revoked connection keeps flowing. */
  private static final int CACHE_MILLIS = 250;

  private static final int PACKET_OTHERHOST = 3;

  private final Ruleset rules;
  private final Layout layout;
  private final PolicyDirection direction;
  private final boolean ingress;
  private final Field device;
  private final String allow;

  /** A gateway link leads to no endpoint, so its table needs no selectors or named ports. */
  private final boolean bridged;

  DirectionRules(Ruleset rules, Layout layout, PolicyDirection direction) {
    this.rules = rules;
    this.layout = layout;
    this.direction = direction;
    ingress = direction == PolicyDirection.INGRESS;
    device = ingress ? Field.OIFNAME : Field.IIFNAME;
    allow = "allow-" + direction;
    bridged = rules.table().isBridge();
  }

  /** Makes a base chain enforce this direction. */
  void enforceIn(String base) {
    String chain = direction.toString();
    if (rules.chain(chain)) {
      write(chain);
    }
    rules.rule(base).in(NamedSet.of(SetNames.isolated(direction), device)).jump(chain);
  }

  private void write(String chain) {
    exempt(chain);
    String deny = "deny-" + direction;
    if (bridged) {
      allowHairpin(deny);
    }
    rules.rule(deny).protocol(Protocols.IGMP).drop();
    Protocols.ICMPV6_CHATTER.forEach(type -> icmpv6(rules.rule(deny), type).drop());
    for (Layout.Network network : layout.networks()) {
      for (FilterPolicy policy : policies(network)) {
        NamedSet selected = NamedSet.of(SetNames.selected(network.vni(), policy.group()), device);
        rules.rule(chain).in(selected).jump(policy(network.vni(), policy));
        rules.rule(deny).in(selected).count(rules.counter(SetNames.denials(policy.name()))).end();
      }
    }
    rules.rule(chain).jump(deny);
    if (layout.kernel().flowLog()) {
      FlowRules.logDenied(rules, deny, direction);
    }
    rules.rule(deny).drop();
    rules.rule(allow).accept();
  }

  /** No policy keeps an endpoint from itself, also when a service leads back to it. */
  private void allowHairpin(String chain) {
    for (boolean ipv6 : FAMILIES) {
      String own = SetNames.family(SetNames.OWN, ipv6);
      Field to = Field.destination(ipv6);
      rules
          .rule(chain)
          .family(ipv6)
          .in(NamedSet.of(own, Field.IIFNAME, to))
          .in(NamedSet.of(own, Field.OIFNAME, to))
          .accept();
    }
  }

  private void exempt(String chain) {
    // Replies only, not all that is established: revoking a rule also cuts its connections.
    if (bridged && layout.kernel().conntrack() == KernelSupport.Conntrack.BR_NETFILTER) {
      rules.rule(chain).has(Field.MARK, Marks.REPLY, Marks.REPLY).accept();
    } else {
      rules.rule(chain).reply().accept();
      rules.rule(chain).related().accept();
    }
    if (size() > CACHE_THRESHOLD) {
      for (boolean ipv6 : FAMILIES) {
        NamedSet cache =
            NamedSet.dynamic(
                SetNames.family("cache-" + direction, ipv6),
                CACHE_MILLIS,
                ingress ? Field.OIF : Field.IIF,
                Field.source(ipv6),
                Field.destination(ipv6),
                PROTOCOL,
                DESTINATION_PORT);
        rules.rule(chain).family(ipv6).in(cache).accept();
        rules.rule(allow).family(ipv6).update(cache).end();
      }
    }
    if (bridged) {
      rules.rule(chain).is(Field.ETHER_TYPE, Protocols.ETH_ARP).accept();
    }
    for (int type :
        List.of(
            Protocols.MLD_QUERY,
            Protocols.NEIGHBOUR_SOLICITATION,
            Protocols.NEIGHBOUR_ADVERTISEMENT)) {
      icmpv6(rules.rule(chain), type).accept();
    }
    if (ingress) {
      rules.rule(chain).in(NamedSet.of(SetNames.MIGRATING, device)).accept();
      // Flooded unicast for another endpoint is no denial.
      rules
          .rule(chain)
          .is(Field.PACKET_TYPE, PACKET_OTHERHOST)
          .notIn(NamedSet.of(SetNames.OWN_MAC, device, Field.DESTINATION_MAC))
          .notIn(NamedSet.of(SetNames.FLOATING, device))
          .drop();
    }
  }

  private List<FilterPolicy> policies(Layout.Network network) {
    return network.policies().stream().filter(p -> p.direction() == direction).toList();
  }

  private int size() {
    int size = 0;
    for (Layout.Network network : layout.networks()) {
      for (FilterPolicy policy : policies(network)) {
        size +=
            1
                + policy.rules().stream()
                    .mapToInt(
                        r ->
                            r.groups().size()
                                + r.blocks().size()
                                + r.ports().size()
                                + r.namedPorts().size())
                    .sum();
      }
    }
    return size;
  }

  private String policy(int vni, FilterPolicy policy) {
    String chain = "policy-" + SetNames.digest(direction + policy.name());
    rules.chain(chain);
    for (FilterPolicy.Rule rule : policy.rules()) {
      String ports = rule.allPorts() ? allow : ports(vni, rule);
      for (IpBlock block : rule.blocks()) {
        boolean ipv6 = block.cidr().isIpv6();
        rules.rule(chain).family(ipv6).within(peer(ipv6), block.cidr(), block.except()).jump(ports);
      }
      for (String group : rule.groups()) {
        matchPeer(chain, vni, SetNames.peers(vni, group), NamedSet::of, match -> match.jump(ports));
      }
    }
    return chain;
  }

  private String ports(int vni, FilterPolicy.Rule rule) {
    String chain =
        "ports-"
            + SetNames.digest(List.of(direction, vni, rule.ports(), rule.namedPorts()).toString());
    if (!rules.chain(chain)) {
      return chain;
    }
    for (PortRange range : rule.ports()) {
      if (range.protocol() == PortRange.Protocol.ICMP) {
        rules.rule(chain).protocol(Protocols.ICMP).jump(allow);
        rules.rule(chain).protocol(Protocols.ICMPV6).jump(allow);
      } else {
        rules
            .rule(chain)
            .protocol(range.protocol().number())
            .toPorts(range.first(), range.last())
            .jump(allow);
      }
    }
    for (NamedPort port : rule.namedPorts()) {
      Consumer<RuleWriter> finish = match -> match.protocol(port.protocol().number()).jump(allow);
      if (ingress) {
        finish.accept(rules.rule(chain).in(withPort(SetNames.localPort(port.name()), device)));
      } else {
        matchPeer(
            chain, vni, SetNames.peerPort(vni, port.name()), DirectionRules::withPort, finish);
      }
    }
    return chain;
  }

  /** Looks up the peer's address. An allowed address counts only while no endpoint owns it. */
  private void matchPeer(
      String chain,
      int vni,
      String set,
      BiFunction<String, Field, NamedSet> lookup,
      Consumer<RuleWriter> finish) {
    if (!bridged) {
      return;
    }
    for (boolean ipv6 : FAMILIES) {
      Field peer = peer(ipv6);
      NamedSet assigned = NamedSet.of(SetNames.family(SetNames.addresses(vni), ipv6), peer);
      finish.accept(
          rules.rule(chain).family(ipv6).in(lookup.apply(SetNames.family(set, ipv6), peer)));
      layout.forPrefixes(
          set,
          ipv6,
          peer,
          (name, masked) ->
              finish.accept(
                  rules
                      .rule(chain)
                      .family(ipv6)
                      .in(lookup.apply(name, masked))
                      .notIn(assigned)
                      .notIn(NamedSet.of(SetNames.GATEWAYS, device))));
    }
  }

  private static NamedSet withPort(String set, Field key) {
    return NamedSet.of(set, key, PROTOCOL, DESTINATION_PORT);
  }

  private Field peer(boolean ipv6) {
    return ingress ? Field.source(ipv6) : Field.destination(ipv6);
  }
}
