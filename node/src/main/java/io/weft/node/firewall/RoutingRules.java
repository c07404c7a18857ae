package io.weft.node.firewall;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import io.weft.vxlan.desired.KernelIds;
import java.util.List;

/** Reads the rules of policy routing ({@code ip rule}), in the layout of fib_rules.h. */
public final class RoutingRules {
  private static final int RTM_GETRULE = 34;
  private static final int HEADER_BYTES = 12;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;

  private static final int FLAGS_OFFSET = 8;
  private static final int FIB_RULE_INVERT = 2;

  private static final int FRA_SRC = 2;
  private static final int FRA_IIFNAME = 3;

  private static final int FRA_TABLE = 15;
  private static final int FRA_PROTOCOL = 21;
  private static final int RTPROT_KERNEL = 2;

  private RoutingRules() {}

  /** The operator's rules in the calling thread's network namespace, much as ip(8) prints them. */
  public static List<String> read() {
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

  private static String decode(NetlinkMessage rule) {
    Attributes all = rule.attributes(HEADER_BYTES);
    byte[] source = all.octets(FRA_SRC);
    String device = all.string(FRA_IIFNAME, "");
    int table = all.u32(FRA_TABLE, 0);
    return "ip rule"
        + ((rule.payload().getInt(FLAGS_OFFSET) & FIB_RULE_INVERT) == 0 ? "" : " not")
        // The header has the prefix's length at the offset that is also its attribute's number.
        + (source == null
            ? ""
            : " from "
                + IpAddress.ofBytes(source)
                + "/"
                + Byte.toUnsignedInt(rule.payload().get(FRA_SRC)))
        + (device.isEmpty() ? "" : " iif " + device)
        + (table == 0 ? " drop" : " lookup " + Integer.toUnsignedString(table));
  }
}
