package io.weft.vxlan.kernel;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.KernelIds;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Set;

/**
 * Gives VXLAN a route to the peers behind a relay or NAT. The kernel routes a frame before it
 * encrypts it, and an alias or an unreachable address has no route. Other traffic is unaffected.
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

  private final Kernel kernel;
  private final IpPrefix anywhere;
  private final int vxlanPort;
  private boolean clean;

  public PathRoutes(Kernel kernel, InetAddress local, int vxlanPort) {
    this.kernel = kernel;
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

    RouteReconciler routes = new RouteReconciler();
    if (!none) {
      kernel.links().stream()
          .filter(link -> link.index() == device)
          .findFirst()
          .map(LinkState::name)
          .map(name -> new Route(anywhere, null, name, PRIORITY).in(TABLE, Route.PROTECTED))
          .ifPresent(routes::add);
      peers.forEach(
          peer -> routes.add(RoutingRule.udp(PRIORITY, TABLE, IpPrefix.host(peer), 0, vxlanPort)));
    }
    routes.apply(kernel, TABLE);
    clean = none;
  }

  public void remove() {
    apply(Set.of(), 0);
  }
}
