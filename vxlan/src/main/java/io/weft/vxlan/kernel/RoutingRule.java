package io.weft.vxlan.kernel;

import io.weft.linux.ip.IpPrefix;
import java.net.InetAddress;

/**
 * A rule that looks a table up. A zero or empty selector matches everything.
 *
 * @param device the input device
 * @param sourcePort a UDP port, as is {@code destinationPort}
 * @param skipDefault ignores the table's default routes ({@code suppress_prefixlength 0})
 */
public record RoutingRule(
    int priority,
    int table,
    IpPrefix from,
    IpPrefix to,
    String device,
    int mark,
    int sourcePort,
    int destinationPort,
    boolean skipDefault,
    int protocol) {

  public static RoutingRule fromAddress(
      int priority, int table, InetAddress source, boolean skipDefault) {
    IpPrefix from = IpPrefix.host(source);
    IpPrefix any = Route.anywhere(from.isIpv6());
    return new RoutingRule(priority, table, from, any, "", 0, 0, 0, skipDefault, Route.PROTECTED);
  }

  public RoutingRule withMark(int other) {
    return new RoutingRule(
        priority,
        table,
        from,
        to,
        device,
        other,
        sourcePort,
        destinationPort,
        skipDefault,
        protocol);
  }

  public static RoutingRule fromDevice(int priority, int table, boolean ipv6, String device) {
    IpPrefix any = Route.anywhere(ipv6);
    return new RoutingRule(priority, table, any, any, device, 0, 0, 0, false, Route.PROTECTED);
  }

  public static RoutingRule marked(int priority, int table, boolean ipv6, int mark) {
    IpPrefix any = Route.anywhere(ipv6);
    return new RoutingRule(priority, table, any, any, "", mark, 0, 0, false, Route.PROTECTED);
  }

  public static RoutingRule udp(int priority, int table, IpPrefix to, int sport, int dport) {
    IpPrefix any = Route.anywhere(to.isIpv6());
    return new RoutingRule(priority, table, any, to, "", 0, sport, dport, false, Route.PROTECTED);
  }
}
