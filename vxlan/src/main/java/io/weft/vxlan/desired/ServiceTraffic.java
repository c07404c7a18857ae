package io.weft.vxlan.desired;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;

/**
 * A sample of this host's connections through services, by backend address and port.
 *
 * @param open connections of services that balance by least connections
 * @param refused connections refused since the last sample
 * @param accepting the backends that have just accepted one
 */
public record ServiceTraffic(
    Map<InetSocketAddress, Integer> open,
    Map<InetSocketAddress, Integer> refused,
    Set<InetSocketAddress> accepting) {
  public static final ServiceTraffic NONE = new ServiceTraffic(Map.of(), Map.of(), Set.of());
}
