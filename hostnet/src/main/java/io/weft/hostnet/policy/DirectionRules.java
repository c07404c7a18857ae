package io.weft.hostnet.policy;

import static io.weft.hostnet.policy.Protocols.FAMILIES;
import static io.weft.hostnet.policy.Protocols.icmpv6;
import static io.weft.linux.nftables.Field.DESTINATION_PORT;
import static io.weft.linux.nftables.Field.PROTOCOL;

import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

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
  final PolicyDirection direction;
  private final boolean ingress;
  private final Field device;
  final String allow;
  final String drop;

  /**
   * Whether the table is in the bridge family. A gateway link leads to no endpoint, so the inet
   * table's egress rules need no selectors or named ports.
   */
  private final boolean bridged;

  DirectionRules(Ruleset rules, Layout layout, PolicyDirection direction) {
    this.rules = rules;
    this.layout = layout;
    this.direction = direction;
    ingress = direction == PolicyDirection.INGRESS;
    device = ingress ? Field.OIFNAME : Field.IIFNAME;
    allow = "allow-" + direction;
    drop = "drop-" + direction;
    bridged = rules.table().isBridge();
  }

  /** Makes a base chain enforce this direction. */
  void enforceIn(String base) {
    String chain = direction.toString();
    if (rules.chain(chain)) {
      write(chain);
    }
    rules.rule(base).in(NamedSet.of(SetNames.isolated(direction), device)).jump(chain);
    if (bridged) {
      layout.networks().forEach(n -> new RemoteRules(rules, this, n, direction).enforceIn(base));
    }
  }

  void jumpOnTunnel(String base, int vni, String target) {
    for (String port : DeviceNames.tunnelPorts(vni)) {
      RuleWriter rule = rules.rule(base);
      (ingress ? rule.outByName(port) : rule.inByName(port)).jump(target);
    }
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
        apply(network, policy, selected, chain, deny);
      }
    }
    rules.rule(chain).jump(deny);
    if (layout.kernel().flowLog()) {
      FlowRules.logDenied(rules, drop, direction);
    }
    rules.rule(drop).drop();
    rules.rule(deny).jump(drop);
    if (!ingress && layout.rejects()) {
      RejectRules.rememberAllowed(rules, allow);
    }
    rules.rule(allow).accept();
  }

  /** Makes {@code chain} accept what a policy allows, and {@code deny} count the rest. */
  void apply(
      Layout.Network network, FilterPolicy policy, NamedSet selected, String chain, String deny) {
    admit(network, policy, selected, chain);
    rules.rule(deny).in(selected).count(rules.counter(SetNames.denials(policy.name()))).end();
    if (policy.reject() && layout.kernel().flowLog()) {
      String reject = RejectRules.chain(rules, network);
      rules.rule(deny).in(selected).jump(reject);
      RejectRules.rememberFor(rules, selected);
    }
  }

  /** Makes {@code chain} accept what a policy allows. */
  void admit(Layout.Network network, FilterPolicy policy, NamedSet selected, String chain) {
    if (!policy.rules().isEmpty()) {
      String name = "policy-" + SetNames.digest(direction + policy.name());
      if (rules.chain(name)) {
        allowing(name, network.vni(), policy.rules());
      }
      rules.rule(chain).in(selected).jump(name);
    }
  }

  /** Allows an endpoint to reach itself, also through a service, regardless of policy. */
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

  void acceptReplies(String chain) {
    // Replies only, not all that is established: revoking a rule also cuts its connections.
    if (bridged && layout.kernel().conntrack() == KernelSupport.Conntrack.BR_NETFILTER) {
      rules.rule(chain).has(Field.MARK, KernelIds.MARK_REPLY, KernelIds.MARK_REPLY).accept();
    } else {
      rules.rule(chain).reply().accept();
      rules.rule(chain).related().accept();
    }
  }

  void acceptDiscovery(String chain) {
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
  }

  private void exempt(String chain) {
    acceptReplies(chain);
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
        RuleWriter update = rules.rule(allow).family(ipv6);
        // Another network's policy may have allowed the packet, and only for the way out.
        if (!ingress && layout.hasElements(RoutedEgress.PORTS.name())) {
          update.notIn(RoutedEgress.PORTS);
        }
        if (layout.hasElements(RouterRules.shared(direction).name())) {
          update.notIn(RouterRules.shared(direction));
        }
        update.update(cache).end();
      }
    }
    acceptDiscovery(chain);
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

  List<FilterPolicy> policies(Layout.Network network) {
    return network.policies().stream().filter(p -> p.direction() == direction).toList();
  }

  private int size() {
    return layout.networks().stream().mapToInt(network -> RuleBudget.size(policies(network))).sum();
  }

  /** Writes a chain that accepts what these rules match, and returns its name. */
  String allowing(String chain, int vni, List<FilterPolicy.Rule> allowed) {
    return allowing(chain, vni, allowed, FAMILIES);
  }

  /**
   * For a chain that only these IP versions reach. The kernel finds a rule's set by a linear
   * search, so unused rules and sets slow every change.
   */
  String allowing(String chain, int vni, List<FilterPolicy.Rule> allowed, List<Boolean> families) {
    rules.chain(chain);
    Set<String> granted = new HashSet<>();
    for (FilterPolicy.Rule rule : allowed) {
      String ports = rule.allPorts() ? allow : ports(vni, rule);
      if (!rule.domains().isEmpty() && granted.add(ports)) {
        for (boolean ipv6 : FAMILIES) {
          String set = SetNames.family(SetNames.granted(vni, rule), ipv6);
          rules.rule(chain).family(ipv6).in(NamedSet.of(set, device, peer(ipv6))).jump(ports);
        }
      }
      allowBlocks(chain, vni, rule, true);
      if (bridged && rule.groups().contains(FilterNetwork.HOST)) {
        HostRules.allow(rules, layout, chain, this, vni, ports);
      }
    }
    boolean side = bridged && layout.hasElements(SidePorts.isolated(direction));
    if (bridged
        && !allowed.stream()
            .flatMap(rule -> rule.blocks().stream())
            .allMatch(IpBlock::admitsHidden)) {
      RouterRules.withOwnAddress(rules, chain, direction, layout.subnetsOf(vni))
          .forEach(rule -> rule.get().leave());
      for (boolean ipv6 : side && ingress ? FAMILIES : List.<Boolean>of()) {
        rules
            .rule(chain)
            .in(SideRules.ports(direction))
            .family(ipv6)
            .in(HostRules.addresses(SidePorts.BRIDGE_ADDRESSES, ipv6, peer(ipv6)))
            .leave();
      }
    }
    allowed.forEach(rule -> allowBlocks(chain, vni, rule, false));
    if (bridged && allowed.stream().anyMatch(rule -> !rule.groups().isEmpty())) {
      RouterRules.withRouter(rules.rule(chain), direction).leave();
      if (side) {
        rules.rule(chain).in(SideRules.ports(direction)).leave();
      }
    }
    for (FilterPolicy.Rule rule : allowed) {
      String ports = rule.allPorts() ? allow : ports(vni, rule);
      for (String group : rule.groups()) {
        matchAddress(
            chain,
            vni,
            SetNames.peers(vni, group),
            families,
            this::peer,
            NamedSet::of,
            match -> match.jump(ports));
      }
    }
    return chain;
  }

  /** Writes either the blocks of a rule that allow the Docker router's addresses, or the others. */
  private void allowBlocks(String chain, int vni, FilterPolicy.Rule rule, boolean withRouter) {
    String ports = rule.allPorts() ? allow : ports(vni, rule);
    for (IpBlock block : rule.blocks()) {
      if (block.admitsHidden() == withRouter) {
        boolean ipv6 = block.cidr().isIpv6();
        rules.rule(chain).family(ipv6).within(peer(ipv6), block.cidr(), block.except()).jump(ports);
      }
    }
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
        // No set has the named ports of a remote link-local address; its host checks the number.
        finish.accept(rules.rule(chain).outByName(DeviceNames.VXLAN).to(SourceRules.LINK_LOCAL));
      }
      matchAddress(
          chain,
          vni,
          SetNames.peerPort(vni, port.name()),
          FAMILIES,
          Field::destination,
          DirectionRules::withPort,
          match -> finish.accept(ingress && bridged ? match.outByName(DeviceNames.VXLAN) : match));
    }
    return chain;
  }

  /** Looks up an address. An allowed address counts only while no endpoint owns it. */
  void matchAddress(
      String chain,
      int vni,
      String set,
      List<Boolean> families,
      Function<Boolean, Field> field,
      BiFunction<String, Field, NamedSet> lookup,
      Consumer<RuleWriter> finish) {
    if (!bridged && !ingress) {
      return;
    }
    for (boolean ipv6 : families) {
      Field peer = field.apply(ipv6);
      NamedSet assigned = NamedSet.of(SetNames.family(SetNames.addresses(vni), ipv6), peer);
      finish.accept(
          rules.rule(chain).family(ipv6).in(lookup.apply(SetNames.family(set, ipv6), peer)));
      layout.forPrefixes(
          set,
          ipv6,
          peer,
          (name, masked) ->
              finish.accept(
                  rules.rule(chain).family(ipv6).in(lookup.apply(name, masked)).notIn(assigned)));
    }
  }

  private static NamedSet withPort(String set, Field key) {
    return NamedSet.of(set, key, PROTOCOL, DESTINATION_PORT);
  }

  Field peer(boolean ipv6) {
    return ingress ? Field.source(ipv6) : Field.destination(ipv6);
  }
}
