package io.weft.vxlan.kernel;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.KernelIds;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Set;

/**
 * Gives VXLAN a route to the peers behind a relay or NAT. The kernel routes a frame before it
 * encrypts it, and an alias or an unreachable address has no route. Other traffic is unaffected.
 * Works in the calling thread's network namespace.
 *
 * <pre>
 * ip rule add to PEER ipproto udp dport VXLAN lookup 7943
 * ip route add default dev UNDERLAY table 7943
 * </pre>
 */
public final class PathRoutes {
  private static final int TABLE = KernelIds.TABLE_PATHS;
  private static final int PRIORITY = KernelIds.HOST_RULE_PATHS;
  private static final int LOOPBACK_INDEX = 1;

  private final IpPrefix anywhere;
  private final int vxlanPort;
  private boolean clean;

  public PathRoutes(InetAddress local, int vxlanPort) {
    anywhere = Route.anywhere(local instanceof Inet6Address);
    this.vxlanPort = vxlanPort;
  }

  /** Routes these peers, and no others, to the underlay device with this index. */
  public void apply(Set<InetAddress> peers, int device) {
    boolean none = peers.isEmpty() || device == LOOPBACK_INDEX; // routes over loopback bypass IPsec
    if (none && clean) {
      return;
    }
    clean = false;
    try (LinuxKernel kernel = LinuxKernel.open()) {
      RouteReconciler routes = new RouteReconciler();
      if (!none) {
        kernel
            .nameOf(device)
            .map(name -> new Route(anywhere, null, name, PRIORITY).in(TABLE, Route.PROTECTED))
            .ifPresent(routes::add);
        peers.forEach(
            peer ->
                routes.add(RoutingRule.udp(PRIORITY, TABLE, IpPrefix.host(peer), 0, vxlanPort)));
      }
      routes.apply(kernel, TABLE);
    }
    clean = none;
  }

  public void remove() {
    apply(Set.of(), 0);
  }
}
