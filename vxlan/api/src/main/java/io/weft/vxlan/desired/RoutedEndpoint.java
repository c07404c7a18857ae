package io.weft.vxlan.desired;

import java.net.InetAddress;
import java.util.List;

/**
 * A local endpoint for which the host's gateway translates addresses, or one of several behind the
 * Docker router.
 *
 * @param mappings the host's ports that are forwarded to it
 * @param outbound whether it may reach the host and its uplinks, even if the gateway does not offer
 *     that to the whole network
 * @param siblings the IDs of the same container's other endpoints, whose egress policies also apply
 *     to its outbound traffic
 */
public record RoutedEndpoint(
    int vni,
    List<InetAddress> addresses,
    List<PortMapping> mappings,
    boolean outbound,
    List<String> siblings,
    NatFamilies nat) {
  /** Whether the agent's proxy serves some of its ports, because the engine translates none. */
  public boolean isProxied() {
    return !mappings.isEmpty() && !nat.equals(NatFamilies.ALL);
  }
}
