package io.weft.hostnet.policy;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;

/**
 * Copies the denied packets that deserve a response to the {@link Rejector}. These rules accept
 * nothing. They skip the packets that may be denied only briefly, whose senders should retry.
 */
final class RejectRules {
  private static final String CHAIN = "reject-egress";
  private static final String ALLOWED_UDP = "allowed-udp";
  private static final int PER_SECOND = 200;
  private static final int BURST = 400;
  private static final int UDP_IDLE_MILLIS = 30_000;
  private static final int RETRANSMIT_MILLIS = 4_000;
  private static final NamedSet RATES =
      NamedSet.dynamic("reject-rates", RETRANSMIT_MILLIS, Field.IIF);
  private static final NamedSet SYNS =
      NamedSet.dynamic(
          "rejected-syns", RETRANSMIT_MILLIS, Field.IIF, Field.SOURCE_PORT, Field.TCP_SEQUENCE);

  private RejectRules() {}

  /** Writes the chain for a network's denied packets, and returns its name. */
  static String chain(Ruleset rules, Layout.Network network) {
    if (rules.chain(CHAIN)) {
      report(rules.rule(CHAIN).syn()).update(SYNS).end();
      for (boolean ipv6 : Protocols.FAMILIES) {
        report(udp(rules, CHAIN, ipv6).notIn(recentUdp(ipv6))).end();
      }
    }
    if (!rules.table().isBridge()) {
      return CHAIN;
    }
    String chain = CHAIN + "-" + network.vni();
    if (rules.chain(chain)) {
      rules.rule(chain).has(Field.DESTINATION_MAC_FIRST_BYTE, 1, 1).leave();
      for (IpPrefix subnet : network.subnets()) {
        // An unknown address may belong to an allowed endpoint that gossip has yet to announce.
        String known = SetNames.family(SetNames.addresses(network.vni()), subnet.isIpv6());
        rules
            .rule(chain)
            .to(subnet)
            .notIn(NamedSet.of(known, Field.destination(subnet.isIpv6())))
            .leave();
      }
      rules.rule(chain).jump(CHAIN);
    }
    return chain;
  }

  /** UDP has no SYN, so a datagram counts as new unless its destination was allowed recently. */
  static void rememberAllowed(Ruleset rules, String allow) {
    rules.chain(ALLOWED_UDP);
    rules.rule(allow).protocol(Protocols.UDP).jump(ALLOWED_UDP);
  }

  /** Adds senders to {@link #rememberAllowed}. Others do not pay for a set update per datagram. */
  static void rememberFor(Ruleset rules, NamedSet selected) {
    String chain = "remember-udp";
    if (rules.chain(chain)) {
      Protocols.FAMILIES.forEach(ipv6 -> udp(rules, chain, ipv6).update(recentUdp(ipv6)).accept());
    }
    rules.rule(ALLOWED_UDP).in(selected).jump(chain);
  }

  /**
   * Policy sees a connection to a service after DNAT, and the client ignores a reset from the
   * backend's address. This rule catches the retransmitted SYN before it is translated.
   */
  static void rejectRetransmissions(Ruleset rules, String prerouting) {
    report(rules.rule(prerouting).syn().in(SYNS)).drop();
  }

  private static RuleWriter report(RuleWriter rule) {
    return rule.limitEach(RATES, PER_SECOND, BURST).log(Rejector.GROUP, "reject");
  }

  private static RuleWriter udp(Ruleset rules, String chain, boolean ipv6) {
    return rules.rule(chain).family(ipv6).protocol(Protocols.UDP);
  }

  private static NamedSet recentUdp(boolean ipv6) {
    return NamedSet.dynamic(
        SetNames.family("recent-udp", ipv6),
        UDP_IDLE_MILLIS,
        Field.IIF,
        Field.destination(ipv6),
        Field.DESTINATION_PORT);
  }
}
