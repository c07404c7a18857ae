package io.weft.vxlan.kernel;

import static io.weft.vxlan.kernel.Rtnetlink.AF_INET;
import static io.weft.vxlan.kernel.Rtnetlink.AF_INET6;
import static io.weft.vxlan.kernel.Rtnetlink.RTA_DST;
import static io.weft.vxlan.kernel.Rtnetlink.RTA_OIF;
import static io.weft.vxlan.kernel.Rtnetlink.RTMSG_BYTES;
import static io.weft.vxlan.kernel.Rtnetlink.RTN_UNICAST;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Routes and rules, which share a header layout and several attribute numbers. */
final class RouteCodec {
  static final int RTM_NEWROUTE = 24;
  private static final int RTM_DELROUTE = 25;
  private static final int RTM_NEWRULE = 32;
  private static final int RTM_DELRULE = 33;
  private static final int RTM_GETRULE = 34;
  private static final int RT_SCOPE_LINK = 253;
  private static final int RT_SCOPE_HOST = 254;
  private static final int RTN_LOCAL = 2;
  private static final int RT_SCOPE_NOWHERE = 255;
  private static final int RTNH_F_ONLINK = 4;
  private static final int RTA_GATEWAY = 5;
  private static final int RTA_PRIORITY = 6;
  private static final int RTA_PREFSRC = 7;
  private static final int RTA_METRICS = 8;
  private static final int RTAX_MTU = 2;
  private static final int RTA_TABLE = 15;
  private static final int FRA_SRC = 2;
  private static final int FRA_IIFNAME = 3;
  private static final int FRA_FWMARK = 10;
  private static final int FRA_SUPPRESS_PREFIXLEN = 14;
  private static final int FRA_PROTOCOL = 21;
  private static final int FRA_IP_PROTO = 22;
  private static final int FRA_SPORT_RANGE = 23;
  private static final int FRA_DPORT_RANGE = 24;
  private static final int UDP = 17;
  private static final int DEFAULT_IPV6_METRIC = 1024;

  private RouteCodec() {}

  /**
   * Requests a route dump, in which zero matches any value. The kernel applies the table and the
   * protocol only to a strict dump.
   */
  static MessageWriter dumpRoutes(int family, int table, int protocol) {
    return new MessageWriter(Rtnetlink.RTM_GETROUTE, Netlink.DUMP)
        .u8(family)
        .zeros(4)
        .u8(protocol)
        .zeros(6)
        .attributeU32(RTA_TABLE, table);
  }

  static MessageWriter dumpRules() {
    return new MessageWriter(RTM_GETRULE, Netlink.DUMP).zeros(RTMSG_BYTES);
  }

  static MessageWriter route(boolean put, int index, Route route) {
    InetAddress via = route.via();
    InetAddress source = route.source();
    int flags = put ? Netlink.CREATE | Netlink.REPLACE : 0;
    boolean local = route.table() == Route.LOCAL_TABLE;
    int localType = put ? RTN_LOCAL : 0; // a removal also matches a broadcast route
    int unicastScope = via == null && route.protocol() != Route.PROTECTED ? RT_SCOPE_LINK : 0;
    int scope = local ? RT_SCOPE_HOST : unicastScope;
    MessageWriter message =
        header(put ? RTM_NEWROUTE : RTM_DELROUTE, flags, route.destination())
            .zeros(3)
            .u8(route.protocol())
            .u8(put ? scope : RT_SCOPE_NOWHERE)
            .u8(local ? localType : RTN_UNICAST)
            .u32(via != null && route.protocol() == Route.PROTOCOL ? RTNH_F_ONLINK : 0)
            .attributeU32(RTA_TABLE, route.table())
            .attributeU32(RTA_PRIORITY, route.metric())
            .attribute(RTA_DST, route.destination().ip().toBytes())
            .attributeU32(RTA_OIF, index);
    if (route.mtu() != 0) {
      int metrics = message.begin(RTA_METRICS);
      message.attributeU32(RTAX_MTU, route.mtu()).end(metrics);
    }
    if (source != null) {
      message.attribute(RTA_PREFSRC, source.getAddress());
    }
    return via == null ? message : message.attribute(RTA_GATEWAY, via.getAddress());
  }

  static MessageWriter rule(boolean put, RoutingRule rule) {
    int flags = put ? Netlink.CREATE | Netlink.EXCLUSIVE : 0;
    MessageWriter message =
        header(put ? RTM_NEWRULE : RTM_DELRULE, flags, rule.to())
            .u8(rule.from().length())
            .zeros(4)
            .u8(RTN_UNICAST) // FR_ACT_TO_TBL
            .u32(0)
            .attributeU32(RTA_TABLE, rule.table())
            .attributeU32(RTA_PRIORITY, rule.priority())
            .attribute(FRA_SRC, rule.from().ip().toBytes())
            .attribute(RTA_DST, rule.to().ip().toBytes())
            .attributeU32(FRA_FWMARK, rule.mark())
            .attributeU32(FRA_SUPPRESS_PREFIXLEN, rule.skipDefault() ? 0 : -1)
            .attributeU8(FRA_PROTOCOL, rule.protocol());
    udpPort(message, FRA_SPORT_RANGE, rule.sourcePort());
    udpPort(message, FRA_DPORT_RANGE, rule.destinationPort());
    return rule.device().isEmpty() ? message : message.attributeString(FRA_IIFNAME, rule.device());
  }

  private static void udpPort(MessageWriter rule, int range, int port) {
    if (port != 0) {
      rule.attributeU8(FRA_IP_PROTO, UDP).attributeU32(range, port << Short.SIZE | port);
    }
  }

  private static MessageWriter header(int type, int flags, IpPrefix to) {
    return new MessageWriter(type, Netlink.ACK | flags)
        .u8(to.isIpv6() ? AF_INET6 : AF_INET)
        .u8(to.length());
  }

  /** Decodes a route; empty unless it is a {@link Route} through one known device. */
  static Optional<Route> decodeRoute(NetlinkMessage message, IntFunction<Optional<String>> names) {
    Attributes all = message.attributes(RTMSG_BYTES);
    int table = all.u32(RTA_TABLE, 0);
    IpPrefix to = prefix(message, table == Route.LOCAL_TABLE ? RTN_LOCAL : RTN_UNICAST, RTA_DST, 1);
    int index = all.u32(RTA_OIF, 0);
    if (to == null || index == 0) {
      return Optional.empty();
    }
    int priority = all.u32(RTA_PRIORITY, 0);
    int metric = to.isIpv6() && priority == DEFAULT_IPV6_METRIC ? 0 : priority;
    int protocol = Byte.toUnsignedInt(message.payload().get(5));
    InetAddress via = LinkCodec.address(all.octets(RTA_GATEWAY));
    InetAddress source = LinkCodec.address(all.octets(RTA_PREFSRC));
    int mtu = all.nested(RTA_METRICS).u32(RTAX_MTU, 0);
    return names
        .apply(index)
        .map(dev -> new Route(to, via, dev, metric, table, protocol, source, mtu));
  }

  /** Decodes a rule; empty unless it looks up an IPv4 or IPv6 table. */
  static Optional<RoutingRule> decodeRule(NetlinkMessage message) {
    Attributes all = message.attributes(RTMSG_BYTES);
    IpPrefix to = prefix(message, RTN_UNICAST, RTA_DST, 1);
    IpPrefix from = prefix(message, RTN_UNICAST, FRA_SRC, 2);
    if (to == null || from == null) {
      return Optional.empty();
    }
    return Optional.of(
        new RoutingRule(
            all.u32(RTA_PRIORITY, 0),
            all.u32(RTA_TABLE, 0),
            from,
            to,
            all.string(FRA_IIFNAME, ""),
            all.u32(FRA_FWMARK, 0),
            all.u32(FRA_SPORT_RANGE, 0) >>> Short.SIZE,
            all.u32(FRA_DPORT_RANGE, 0) >>> Short.SIZE,
            all.u32(FRA_SUPPRESS_PREFIXLEN, -1) == 0,
            all.u8(FRA_PROTOCOL, 0)));
  }

  private static @Nullable IpPrefix prefix(
      NetlinkMessage message, int type, int attribute, int lengthAt) {
    int family = message.payload().get(0);
    if ((family != AF_INET && family != AF_INET6) || message.payload().get(7) != type) {
      return null;
    }
    byte[] bytes = message.attributes(RTMSG_BYTES).octets(attribute);
    if (bytes == null) {
      return Route.anywhere(family == AF_INET6);
    }
    InetAddress address = LinkCodec.address(bytes);
    // Java turns an IPv4-mapped address, which Weft never routes, into IPv4.
    return address == null || EntryCodec.family(address) != family
        ? null
        : new IpPrefix(address, Byte.toUnsignedInt(message.payload().get(lengthAt)));
  }
}
