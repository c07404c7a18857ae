package io.weft.vxlan.desired;

import io.weft.linux.ip.IpPrefix;
import java.net.InetAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a network's traffic enters and leaves it on this host.
 *
 * @param nextHops the gateway, on any host, that local endpoints use for each advertised subnet
 * @param ipv6 whether the network has an IPv6 subnet
 */
public record DesiredRouting(
    @Nullable DesiredGateway gateway, Map<IpPrefix, InetAddress> nextHops, boolean ipv6) {
  public static final DesiredRouting NONE = new DesiredRouting(null, Map.of(), false);

  /** Whether destination NAT on the host may send a frame back to the port that it came from. */
  public boolean hairpin() {
    return gateway != null && gateway.defaultRoute();
  }
}
