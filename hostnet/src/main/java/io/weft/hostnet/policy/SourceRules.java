package io.weft.hostnet.policy;

import static io.weft.hostnet.policy.Protocols.icmpv6;
import static io.weft.linux.nftables.Field.IIFNAME;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import java.util.List;
import java.util.function.Supplier;

/** Checks the addresses in an endpoint's frames, before the bridge learns from them. */
final class SourceRules {
  static final String CHAIN = "source";

  private static final NamedSet OWN_MAC = NamedSet.of(SetNames.OWN_MAC, IIFNAME, Field.SOURCE_MAC);
  private static final NamedSet FLOATING = NamedSet.of(SetNames.FLOATING, IIFNAME);
  static final IpPrefix LINK_LOCAL = IpPrefix.parse("fe80::/10");
  private static final IpPrefix UNSPECIFIED_V4 = IpPrefix.parse("0.0.0.0/32");
  static final IpPrefix UNSPECIFIED_V6 = IpPrefix.parse("::/128");

  private final Ruleset rules;
  private final Layout layout;
  private final PrefixSets prefixSets;

  SourceRules(Ruleset rules, Layout layout) {
    this.rules = rules;
    this.layout = layout;
    prefixSets = layout.prefixSets();
  }

  void write() {
    // The common case first.
    rules
        .rule(CHAIN)
        .is(Field.OUTER_ETHER_TYPE, Protocols.ETH_IPV4)
        .in(own(false, Field.source(false)))
        .in(OWN_MAC)
        .accept();
    // Rules cannot see behind a second VLAN tag, yet a receiver strips any number with ID 0.
    Protocols.ETH_VLANS.forEach(type -> drop(rules.rule(CHAIN).is(Field.ETHER_TYPE, type)));
    for (Layout.Network network : layout.networks()) {
      rules
          .rule(CHAIN)
          .in(NamedSet.of(SetNames.ports(network.vni()), IIFNAME))
          .jump(network(network));
    }
    if (layout.restricted()) {
      rules.rule(CHAIN).drop(); // not planned yet, or being detached
    }
  }

  private String network(Layout.Network network) {
    String chain = CHAIN + "-" + network.vni();
    drop(
        rules
            .rule(chain)
            .notIn(OWN_MAC)
            .in(NamedSet.of(SetNames.macs(network.vni()), Field.SOURCE_MAC)));
    // A redirect also sets the link-layer address of its target.
    drop(icmpv6(rules.rule(chain), Protocols.REDIRECT));
    if (network.restricted()) {
      drop(rules.rule(chain).notIn(OWN_MAC).notIn(FLOATING));
      drop(icmpv6(rules.rule(chain), Protocols.ROUTER_ADVERTISEMENT).notIn(FLOATING));
      Protocols.ETH_VLANS.forEach(type -> drop(rules.rule(chain).is(Field.OUTER_ETHER_TYPE, type)));
    }
    // Duplicate address detection has no source yet.
    arp(chain).within(Field.ARP_SENDER, UNSPECIFIED_V4, List.of()).accept();
    rules.rule(chain).from(UNSPECIFIED_V6).jump(unspecified(rules));
    rules.rule(chain).family(false).jump(check(network, chain + "-ip", false, Field.source(false)));
    rules.rule(chain).family(true).jump(check(network, chain + "-ip6", true, Field.source(true)));
    arp(chain).jump(check(network, chain + "-arp", false, Field.ARP_SENDER));
    icmpv6(rules.rule(chain), Protocols.NEIGHBOUR_ADVERTISEMENT)
        .jump(check(network, chain + "-nd", true, Field.ND_TARGET));
    rules.rule(chain).accept();
    return chain;
  }

  static String unspecified(Ruleset rules) {
    String chain = CHAIN + "-unspecified";
    if (rules.chain(chain)) {
      icmpv6(rules.rule(chain), Protocols.NEIGHBOUR_SOLICITATION).accept();
      Protocols.ICMPV6_CHATTER.forEach(type -> icmpv6(rules.rule(chain), type).accept());
    }
    return chain;
  }

  /** Writes a chain that returns if the port may use the address. An owner outranks any grant. */
  private String check(Layout.Network network, String chain, boolean ipv6, Field address) {
    // nft(8) needs the protocol in each rule to print the field by name.
    Supplier<RuleWriter> rule =
        () ->
            address.equals(Field.ARP_SENDER)
                ? arp(chain)
                : address.equals(Field.ND_TARGET)
                    ? icmpv6(rules.rule(chain), Protocols.NEIGHBOUR_ADVERTISEMENT)
                    : rules.rule(chain).family(ipv6);
    String assigned = SetNames.addresses(network.vni());
    rule.get().in(own(ipv6, address)).leave();
    drop(rule.get().in(NamedSet.of(SetNames.family(assigned, ipv6), address)));
    prefixSets.forEach(
        SetNames.OWN,
        ipv6,
        address,
        (set, masked) -> rule.get().in(NamedSet.of(set, IIFNAME, masked)).leave());
    if (ipv6) {
      rule.get().in(FLOATING).within(address, LINK_LOCAL, List.of()).leave();
    }
    if (network.restricted()) {
      drop(rules.rule(chain));
    } else {
      prefixSets.forEach(
          assigned, ipv6, address, (set, masked) -> drop(rule.get().in(NamedSet.of(set, masked))));
    }
    return chain;
  }

  private RuleWriter arp(String chain) {
    return rules.rule(chain).is(Field.ETHER_TYPE, Protocols.ETH_ARP);
  }

  private static NamedSet own(boolean ipv6, Field address) {
    return NamedSet.of(SetNames.family(SetNames.OWN, ipv6), IIFNAME, address);
  }

  private void drop(RuleWriter rule) {
    rule.count(rules.counter(DropCounters.SPOOFED)).drop();
  }
}
