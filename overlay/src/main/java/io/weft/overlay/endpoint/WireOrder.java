package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.List;

/**
 * A request to create an endpoint's veth pair.
 *
 * @param netns empty to leave the far end in the host's namespace, for a runtime to move
 * @param mtu bytes of the largest IP packet
 * @param shut whether a policy selects the endpoint, which then stays closed until it is planned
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
