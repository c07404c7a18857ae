package io.weft.vxlan.desired;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import java.util.List;

/**
 * The host as a router on a network's bridge.
 *
 * @param addresses with the prefix lengths of the network's subnets
 * @param defaultRoute whether all endpoints reach the host and, masqueraded, all that it reaches
 * @param exportTable the routing table for {@code blocks}; 0 if the network is not exported
 * @param hairpin whether an endpoint may reach itself through a published port
 */
public record DesiredGateway(
    String endpointId,
    MacAddress mac,
    List<IpPrefix> addresses,
    boolean defaultRoute,
    List<Lan> lans,
    int exportTable,
    List<IpPrefix> blocks,
    boolean hairpin) {
  /** A gateway that needs hairpin mode only as a default route. */
  public DesiredGateway(
      String endpointId,
      MacAddress mac,
      List<IpPrefix> addresses,
      boolean defaultRoute,
      List<Lan> lans,
      int exportTable,
      List<IpPrefix> blocks) {
    this(endpointId, mac, addresses, defaultRoute, lans, exportTable, blocks, defaultRoute);
  }

  /** An advertised subnet. Without masquerade, it may also open connections to endpoints. */
  public record Lan(IpPrefix subnet, boolean masquerade) {}

  public List<IpPrefix> subnets() {
    return addresses.stream().map(own -> IpPrefix.around(own.ip(), own.length())).toList();
  }

  /** The advertised subnets that may open connections into the network. */
  public List<IpPrefix> routedLans() {
    return lans.stream().filter(lan -> !lan.masquerade()).map(Lan::subnet).toList();
  }

  public boolean exports() {
    return exportTable != 0;
  }
}
