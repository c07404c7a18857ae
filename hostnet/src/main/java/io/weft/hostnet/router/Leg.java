package io.weft.hostnet.router;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.RouterAddresses;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * The router's link to one network. Both ends of the veth pair have the same name.
 *
 * @param aliases further addresses that lead to the host, such as the gateway that Docker reports
 */
public record Leg(int vni, List<IpPrefix> subnets, List<InetAddress> aliases) {
  static String device(int vni) {
    return DeviceNames.ROUTER + vni;
  }

  String device() {
    return device(vni);
  }

  /**
   * The containers' next hop. For IPv6 it is link-local, since a container that forwards takes the
   * subnet's lowest address for its own.
   */
  InetAddress nextHop(boolean ipv6) {
    return ipv6 ? RouterAddresses.LINK_LOCAL : gateway(false);
  }

  /** The address from which the host reaches the containers. */
  InetAddress gateway(boolean ipv6) {
    return subnets.stream()
        .filter(subnet -> subnet.isIpv6() == ipv6)
        .map(RouterAddresses::gateway)
        .findFirst()
        .orElse(RouterAddresses.LINK_LOCAL);
  }

  /** The addresses that lead to the host. */
  List<InetAddress> gateways() {
    return Stream.concat(subnets.stream().map(RouterAddresses::gateway), aliases.stream())
        .distinct()
        .toList();
  }

  /** The addresses for which the router answers ARP and neighbour discovery. */
  List<IpPrefix> addresses() {
    return gateways().stream()
        .map(IpPrefix::host)
        .filter(ip -> subnets.stream().anyMatch(ip::overlaps))
        .toList();
  }
}
