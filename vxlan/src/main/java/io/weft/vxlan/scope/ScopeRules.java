package io.weft.vxlan.scope;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.KernelIds;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The rules of {@link ScopeTable}, which match {@link FrameFilter}'s decisions. The outer source
 * identifies the tunnel, because the kernel later checks it against the SA's selector.
 */
final class ScopeRules {
  static final String WORKERS = "workers";
  static final String MACS = "macs";
  static final String PREFIXES = "ip";

  private static final String INPUT = "input";
  private static final String FRAME = "frame";
  private static final String PAYLOAD = "payload";
  private static final String IPV6 = "ipv6-packet";
  private static final String ON_LINK = "on-link";
  private static final String ICMP = "discovery";
  private static final int UDP = 17;

  /** The VNI and the reserved byte after it. */
  private static final Field VNI = Field.CONNECTION_MARK.inUdpAt(Headers.VNI);

  private final Ruleset rules;
  private final boolean ipv6Underlay;
  private final Field peer;
  private final List<String> prefixSets;

  ScopeRules(Ruleset rules, boolean ipv6Underlay, List<String> prefixSets) {
    this.rules = rules;
    this.ipv6Underlay = ipv6Underlay;
    this.prefixSets = prefixSets;
    peer = Field.source(ipv6Underlay);
  }

  /** The name of the set for a prefix. Hash sets hold one prefix length each. */
  static String setOf(IpPrefix prefix) {
    return family(prefix.isIpv6()) + prefix.length();
  }

  static int lengthOf(String set) {
    return Integer.parseInt(set.substring(set.indexOf('-') + 1));
  }

  private static String family(boolean ipv6) {
    return PREFIXES + (ipv6 ? "6-" : "4-");
  }

  void write(int vxlanPort) {
    rules.chain(INPUT, TableChange.INPUT, KernelIds.CHAIN_SCOPES);
    rules
        .rule(INPUT)
        .family(ipv6Underlay)
        .protocol(UDP)
        .is(Field.DESTINATION_PORT, vxlanPort)
        .in(NamedSet.of(WORKERS, peer))
        .jump(FRAME);
    rules.rule(FRAME).in(macs(Headers.SOURCE_MAC)).jump(PAYLOAD);
    drop(rules.rule(FRAME));

    prefixes(false, Headers.IPV4_SOURCE).forEach(own -> pass(ofType(Headers.IPV4).in(own)));
    prefixes(true, Headers.IPV6_SOURCE).forEach(own -> ofType(Headers.IPV6).in(own).jump(IPV6));
    for (NamedSet own : prefixes(false, Headers.ARP_SENDER)) {
      pass(
          ofType(Headers.ARP)
              .is(u16(Headers.ARP_LENGTHS), Headers.ETHERNET_AND_IPV4_LENGTHS)
              .in(macs(Headers.ARP_SENDER_MAC))
              .in(own));
    }
    pass(ofType(Headers.PROBE));
    writeIpv6();
  }

  private void writeIpv6() {
    rules.rule(IPV6).is(u8(Headers.IPV6_HOPS), Headers.ND_HOPS).jump(ON_LINK);
    pass(rules.rule(IPV6));
    for (int header :
        List.of(
            Headers.HOP_BY_HOP,
            Headers.ROUTING,
            Headers.FRAGMENT,
            Headers.AUTHENTICATION,
            Headers.DESTINATION_OPTIONS)) {
      drop(rules.rule(ON_LINK).is(u8(Headers.IPV6_NEXT), header));
    }
    rules.rule(ON_LINK).is(u8(Headers.IPV6_NEXT), Headers.ICMPV6).jump(ICMP);

    String router = options(Headers.ROUTER_MESSAGE_BYTES);
    String neighbour = options(Headers.NEIGHBOUR_MESSAGE_BYTES);
    icmp(Headers.ROUTER_SOLICITATION).jump(router);
    icmp(Headers.NEIGHBOUR_SOLICITATION).jump(neighbour);
    prefixes(true, Headers.ND_TARGET)
        .forEach(own -> icmp(Headers.NEIGHBOUR_ADVERTISEMENT).in(own).jump(neighbour));
    IntStream.rangeClosed(Headers.ROUTER_SOLICITATION, Headers.REDIRECT)
        .forEach(type -> drop(icmp(type)));
  }

  private String options(int fixedBytes) {
    String chain = "options-" + fixedBytes;
    pass(rules.rule(chain).is(u16(Headers.IPV6_LENGTH), fixedBytes));
    pass(
        rules
            .rule(chain)
            .is(u16(Headers.IPV6_LENGTH), fixedBytes + Headers.OPTION_BYTES)
            .in(macs(Headers.ICMP_TYPE + fixedBytes + Headers.OPTION_MAC)));
    return chain;
  }

  private RuleWriter ofType(int etherType) {
    return rules.rule(PAYLOAD).is(u16(Headers.ETHER_TYPE), etherType);
  }

  private RuleWriter icmp(int type) {
    return rules.rule(ICMP).is(u8(Headers.ICMP_TYPE), type);
  }

  private NamedSet macs(int at) {
    return NamedSet.of(MACS, peer, VNI, Field.SOURCE_MAC.inUdpAt(at));
  }

  private List<NamedSet> prefixes(boolean ipv6, int at) {
    return prefixSets.stream()
        .filter(set -> set.startsWith(family(ipv6)))
        .map(set ->
            NamedSet.of(set, peer, VNI, Field.source(ipv6).inUdpAt(at).prefix(lengthOf(set))))
        .toList();
  }

  private static Field u8(int at) {
    return Field.PROTOCOL.inUdpAt(at);
  }

  private static Field u16(int at) {
    return Field.ETHER_TYPE.inUdpAt(at);
  }

  private static void pass(RuleWriter rule) {
    rule.setMark(KernelIds.MARK_IN_SCOPE, KernelIds.MARK_IN_SCOPE).accept();
  }

  private void drop(RuleWriter rule) {
    rule.count(rules.counter(ScopeTable.OUT_OF_SCOPE)).drop();
  }
}
