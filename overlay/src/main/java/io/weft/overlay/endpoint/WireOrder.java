package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.List;

/**
 * Make an endpoint's pair of interfaces.
 *
 * @param netns empty to leave the far end in the host's namespace, for a runtime to move
 * @param mtu bytes of the largest IP packet
 * @param shut whether a policy selects it: then it takes nothing until a plan says what
 * @param defaultRoute whether the namespace also gets a gateway link
 * @param routers next hops for default routes on the interface itself
 */
public record WireOrder(
    String endpointId,
    String netns,
    String ifName,
    MacAddress mac,
    List<IpPrefix> addresses,
    int mtu,
    int vni,
    boolean shut,
    boolean defaultRoute,
    List<InetAddress> routers) {
  /** Copies the list. */
  public WireOrder {
    addresses = List.copyOf(addresses);
  }
}
