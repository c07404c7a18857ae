package io.weft.hostnet.router;

import io.weft.linux.ip.MacAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;

/** One of a container's endpoints that can carry its outside traffic. */
public record Member(Leg leg, MacAddress mac, List<InetAddress> addresses) {
  /** Its address of one IP version. Without an IPv6 address it has a link-local one. */
  InetAddress address(boolean ipv6) {
    return addresses.stream()
        .filter(ip -> (ip instanceof Inet6Address) == ipv6)
        .findFirst()
        .orElseGet(mac::linkLocal);
  }
}
