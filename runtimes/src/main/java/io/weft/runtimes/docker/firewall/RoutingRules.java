package io.weft.runtimes.docker.firewall;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import io.weft.runtimes.docker.firewall.HostRule.Verdict;
import io.weft.vxlan.desired.KernelIds;
import java.util.ArrayList;
import java.util.List;

/** Reads the rules of policy routing ({@code ip rule}), in the layout of fib_rules.h. */
final class RoutingRules {
  private static final int RTM_GETRULE = 34;
  private static final int HEADER_BYTES = 12;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int ACTION_OFFSET = 7;
  private static final int FLAGS_OFFSET = 8;
  private static final int FIB_RULE_INVERT = 2;
  private static final int FR_ACT_TO_TBL = 1;
  private static final int FRA_DST = 1;
  private static final int FRA_SRC = 2;
  private static final int FRA_IIFNAME = 3;
  private static final int FRA_PRIORITY = 6;
  private static final int FRA_FWMARK = 10;
  private static final int FRA_TABLE = 15;
  private static final int FRA_PROTOCOL = 21;
  private static final int RTPROT_KERNEL = 2;

  private RoutingRules() {}

  /** The operator's rules in the calling thread's network namespace. */
  static List<HostRule> read() {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      return socket.dump(new MessageWriter(RTM_GETRULE, Netlink.DUMP).zeros(HEADER_BYTES)).stream()
          .filter(RoutingRules::isOperators)
          .map(RoutingRules::decode)
          .toList();
    }
  }

  /** Whether a rule is for IP, and neither Weft's nor one of the kernel's defaults. */
  static boolean isOperators(NetlinkMessage rule) {
    Attributes all = rule.attributes(HEADER_BYTES);
    int family = rule.payload().get(0);
    return (family == AF_INET || family == AF_INET6)
        && all.u8(FRA_PROTOCOL, 0) != RTPROT_KERNEL
        && all.u32(FRA_TABLE, 0) != KernelIds.TABLE_SERVICES;
  }

  /** A lookup continues, because its table may lack a route. */
  private static HostRule decode(NetlinkMessage rule) {
    Attributes all = rule.attributes(HEADER_BYTES);
    boolean ipv6 = rule.payload().get(0) == AF_INET6;
    boolean inverted = (rule.payload().getInt(FLAGS_OFFSET) & FIB_RULE_INVERT) != 0;
    StringBuilder text =
        new StringBuilder(ipv6 ? "ip -6 rule " : "ip rule ")
            .append(Integer.toUnsignedString(all.u32(FRA_PRIORITY, 0)))
            .append(inverted ? ": not" : ":");
    List<Condition> conditions = new ArrayList<>();
    conditions.add(Condition.of(Condition.FAMILY, false, List.of(ipv6 ? "ipv6" : "ipv4")));
    int mark = all.u32(FRA_FWMARK, 0);
    for (List<String> selector :
        List.of(
            List.of("from", Condition.SOURCE, prefix(rule, FRA_SRC)),
            List.of("to", Condition.DESTINATION, prefix(rule, FRA_DST)),
            List.of("fwmark", "mark", mark == 0 ? "" : "0x" + Integer.toHexString(mark)),
            List.of("iif", Condition.IN, all.string(FRA_IIFNAME, "")))) {
      if (!selector.getLast().isEmpty()) {
        text.append(' ').append(selector.getFirst()).append(' ').append(selector.getLast());
        conditions.add(Condition.of(selector.get(1), inverted, List.of(selector.getLast())));
      }
    }
    int kind = rule.payload().get(ACTION_OFFSET);
    String action =
        switch (kind) {
          case FR_ACT_TO_TBL -> "lookup " + Integer.toUnsignedString(all.u32(FRA_TABLE, 0));
          case 2 -> "goto";
          case 6 -> "blackhole";
          case 7 -> "unreachable";
          case 8 -> "prohibit";
          default -> "nop";
        };
    return new HostRule(text + " " + action, conditions, Verdict.CONTINUE, action);
  }

  /** The header has each prefix's length at the offset that is also its attribute's number. */
  private static String prefix(NetlinkMessage rule, int attribute) {
    byte[] address = rule.attributes(HEADER_BYTES).octets(attribute);
    return address == null
        ? ""
        : IpAddress.ofBytes(address) + "/" + Byte.toUnsignedInt(rule.payload().get(attribute));
  }
}
