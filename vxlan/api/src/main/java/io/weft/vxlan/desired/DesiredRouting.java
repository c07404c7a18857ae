package io.weft.vxlan.desired;

import io.weft.linux.ip.IpPrefix;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a network's traffic enters and leaves it on this host.
 *
 * @param nextHops the gateway, on any host, that local endpoints use for each advertised subnet
 * @param subnets the network's own
 */
public record DesiredRouting(
    @Nullable DesiredGateway gateway, Map<IpPrefix, InetAddress> nextHops, List<IpPrefix> subnets) {
  public static final DesiredRouting NONE = new DesiredRouting(null, Map.of(), List.of());

  public boolean ipv6() {
    return subnets.stream().anyMatch(IpPrefix::isIpv6);
  }

  /** Whether destination NAT on the host may send a frame back to the port that it came from. */
  public boolean hairpin() {
    return gateway != null && gateway.hairpin();
  }
}
