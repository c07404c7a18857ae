package io.weft.hostnet.policy;

import static io.weft.hostnet.policy.Protocols.FAMILIES;
import static io.weft.linux.nftables.Field.DESTINATION_PORT;
import static io.weft.linux.nftables.Field.PROTOCOL;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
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
 * Writes the rules that accept what a network's policies allow in one direction. Its components are
 * all that those rules depend on besides the policies, so a chain is encoded again only if one of
 * them has changed.
 *
 * @param sidePorts whether a container that is isolated in this direction has {@link SidePorts}
 */
record AllowRules(
    PolicyDirection direction,
    int vni,
    List<IpPrefix> subnets,
    boolean sidePorts,
    PrefixSets prefixSets) {

  /** Adds a chain that has only these rules, and that only these IP versions reach. */
  void include(
      Ruleset rules, String chain, List<FilterPolicy.Rule> allowed, List<Boolean> families) {
    rules.include(
        List.of(this, chain, allowed, families), part -> append(part, chain, allowed, families));
  }

  /** Appends the rules to a chain that only these IP versions reach. */
  void append(
      Ruleset rules, String chain, List<FilterPolicy.Rule> allowed, List<Boolean> families) {
    boolean bridged = rules.table().isBridge();
    rules.chain(chain);
    Set<String> granted = new HashSet<>();
    for (FilterPolicy.Rule rule : allowed) {
      String ports = ports(rules, rule);
      if (!rule.domains().isEmpty() && granted.add(ports)) {
        for (boolean ipv6 : FAMILIES) {
          String set = SetNames.family(SetNames.granted(vni, rule), ipv6);
          rules.rule(chain).family(ipv6).in(NamedSet.of(set, device(), peer(ipv6))).jump(ports);
        }
      }
      allowBlocks(rules, chain, rule, true);
      if (bridged && rule.groups().contains(FilterNetwork.HOST)) {
        HostRules.allow(rules, chain, this, ports);
      }
    }
    boolean side = bridged && sidePorts;
    if (bridged
        && !allowed.stream()
            .flatMap(rule -> rule.blocks().stream())
            .allMatch(IpBlock::admitsHidden)) {
      RouterRules.withOwnAddress(rules, chain, direction, subnets)
          .forEach(rule -> rule.get().leave());
      for (boolean ipv6 : side && ingress() ? FAMILIES : List.<Boolean>of()) {
        rules
            .rule(chain)
            .in(SideRules.ports(direction))
            .family(ipv6)
            .in(HostRules.addresses(SidePorts.BRIDGE_ADDRESSES, ipv6, peer(ipv6)))
            .leave();
      }
    }
    allowed.forEach(rule -> allowBlocks(rules, chain, rule, false));
    if (bridged && allowed.stream().anyMatch(rule -> !rule.groups().isEmpty())) {
      RouterRules.withRouter(rules.rule(chain), direction).leave();
      if (side) {
        rules.rule(chain).in(SideRules.ports(direction)).leave();
      }
    }
    for (FilterPolicy.Rule rule : allowed) {
      String ports = ports(rules, rule);
      for (String group : rule.groups()) {
        matchAddress(
            rules,
            chain,
            SetNames.peers(vni, group),
            families,
            this::peer,
            NamedSet::of,
            match -> match.jump(ports));
      }
    }
  }

  /** Writes either the blocks of a rule that allow the Docker router's addresses, or the others. */
  private void allowBlocks(
      Ruleset rules, String chain, FilterPolicy.Rule rule, boolean withRouter) {
    String ports = ports(rules, rule);
    for (IpBlock block : rule.blocks()) {
      if (block.admitsHidden() == withRouter) {
        boolean ipv6 = block.cidr().isIpv6();
        rules.rule(chain).family(ipv6).within(peer(ipv6), block.cidr(), block.except()).jump(ports);
      }
    }
  }

  /** Writes the chain that accepts a rule's ports, and returns its name. */
  private String ports(Ruleset rules, FilterPolicy.Rule rule) {
    String allow = DirectionRules.allowChain(direction);
    if (rule.allPorts()) {
      return allow;
    }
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
      if (ingress()) {
        finish.accept(rules.rule(chain).in(withPort(SetNames.localPort(port.name()), device())));
        // No set has the named ports of a remote link-local address; its host checks the number.
        finish.accept(rules.rule(chain).outByName(DeviceNames.VXLAN).to(SourceRules.LINK_LOCAL));
      }
      matchAddress(
          rules,
          chain,
          SetNames.peerPort(vni, port.name()),
          FAMILIES,
          Field::destination,
          AllowRules::withPort,
          match ->
              finish.accept(
                  ingress() && rules.table().isBridge()
                      ? match.outByName(DeviceNames.VXLAN)
                      : match));
    }
    return chain;
  }

  /** Looks up an address. An allowed address counts only while no endpoint owns it. */
  void matchAddress(
      Ruleset rules,
      String chain,
      String set,
      List<Boolean> families,
      Function<Boolean, Field> field,
      BiFunction<String, Field, NamedSet> lookup,
      Consumer<RuleWriter> finish) {
    if (!rules.table().isBridge() && !ingress()) {
      return; // a gateway link leads to no endpoint
    }
    for (boolean ipv6 : families) {
      Field peer = field.apply(ipv6);
      NamedSet assigned = NamedSet.of(SetNames.family(SetNames.addresses(vni), ipv6), peer);
      finish.accept(
          rules.rule(chain).family(ipv6).in(lookup.apply(SetNames.family(set, ipv6), peer)));
      prefixSets.forEach(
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
    return ingress() ? Field.source(ipv6) : Field.destination(ipv6);
  }

  private Field device() {
    return ingress() ? Field.OIFNAME : Field.IIFNAME;
  }

  private boolean ingress() {
    return direction == PolicyDirection.INGRESS;
  }
}
