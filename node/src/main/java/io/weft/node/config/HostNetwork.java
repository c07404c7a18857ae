package io.weft.node.config;

import io.weft.collect.PersistentMap;
import io.weft.hostnet.gateway.HostLinks;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.NetlinkException;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.networks.SubnetPool;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.RouteTables;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The host's own interfaces and routes, in the calling thread's network namespace. */
public final class HostNetwork {

  private static final Logger LOG = LoggerFactory.getLogger(HostNetwork.class);

  /** Shorter prefixes, such as a VPN's 0.0.0.0/1, are default routes in disguise. */
  private static final int MIN_ROUTE_LENGTH = 8;

  /** Tailscale routes this address, and drops other interfaces' packets from 100.64.0.0/10. */
  private static final IpPrefix TAILSCALE = IpPrefix.parseSubnet("100.100.100.100/32");

  private HostNetwork() {}

  /** The addresses that peers might reach: not loopback, link-local or towards containers. */
  public static List<InterfaceAddress> addresses() {
    try (Kernel kernel = LinuxKernel.open()) {
      HostLinks links =
          new HostLinks(PersistentMap.index(kernel.links(), LinkState::name), kernel.addresses());
      List<String> uplinks =
          links.uplinks().stream().filter(LinkState::up).map(LinkState::name).toList();
      return links.addresses().stream()
          .filter(a -> uplinks.contains(a.device()) && !a.prefix().address().isLinkLocalAddress())
          .toList();
    }
  }

  /** The destinations that the host has a specific route to, other than through Weft. */
  public static List<IpPrefix> routes() {
    try (Kernel kernel = LinuxKernel.open()) {
      List<Integer> exposed =
          kernel.links().stream()
              .filter(link ->
                  DeviceNames.vniOfExposed(link.name()).isPresent()
                      || DeviceNames.vniOfBridge(link.name()).isPresent())
              .map(LinkState::index)
              .toList();
      return RouteTables.read().stream()
          .filter(route -> !exposed.contains(route.device()))
          .map(RouteTables.Entry::destination)
          .filter(to -> to.length() >= MIN_ROUTE_LENGTH)
          .toList();
    } catch (NetlinkException e) {
      LOG.debug("event=routes-unreadable cause=\"{}\"", e.getMessage());
      return addresses().stream().map(InterfaceAddress::prefix).toList();
    }
  }

  /** The destinations of the specific routes whose links are up. */
  public static List<IpPrefix> workingRoutes() {
    return RouteTables.read().stream()
        .filter(route -> !route.linkDown())
        .map(RouteTables.Entry::destination)
        .toList();
  }

  /**
   * The ranges for automatic subnets, in this host's order of preference.
   *
   * @param existing the cluster's subnets; it keeps the fallback range that it already uses
   */
  public static List<IpPrefix> automaticRanges(List<IpPrefix> routes, List<IpPrefix> existing) {
    boolean avoidFallback =
        routes.contains(TAILSCALE)
            || (existing.stream().anyMatch(SubnetPool.LAST_RESORT::contains)
                && existing.stream().noneMatch(SubnetPool.FALLBACK::contains));
    return avoidFallback
        ? List.of(RegistryLimits.AUTOMATIC_SUBNETS, SubnetPool.LAST_RESORT, SubnetPool.FALLBACK)
        : SubnetPool.RANGES;
  }
}
