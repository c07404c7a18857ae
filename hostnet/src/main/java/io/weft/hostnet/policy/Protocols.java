package io.weft.hostnet.policy;

import io.weft.linux.nftables.RuleWriter;
import java.util.List;

/** Protocol numbers that the rules use. */
final class Protocols {
  /** The values of an {@code ipv6} flag. */
  static final List<Boolean> FAMILIES = List.of(false, true);

  static final int ETH_IPV4 = 0x0800;
  static final int ETH_IPV6 = 0x86dd;
  static final int ETH_ARP = 0x0806;
  static final List<Integer> ETH_VLANS = List.of(0x8100, 0x88a8);
  static final int ICMP = 1;
  static final int IGMP = 2;
  static final int TCP = 6;
  static final int UDP = 17;
  static final int ICMPV6 = 58;
  static final int SCTP = 132;
  static final int MLD_QUERY = 130;
  static final int ROUTER_ADVERTISEMENT = 134;
  static final int NEIGHBOUR_SOLICITATION = 135;
  static final int NEIGHBOUR_ADVERTISEMENT = 136;
  static final int REDIRECT = 137;

  /** MLD reports and router solicitations, which any IPv6 stack sends by itself. */
  static final List<Integer> ICMPV6_CHATTER = List.of(131, 132, 133, 143);

  private Protocols() {}

  static RuleWriter icmpv6(RuleWriter rule, int type) {
    return rule.family(true).protocol(ICMPV6).icmpType(type);
  }
}
