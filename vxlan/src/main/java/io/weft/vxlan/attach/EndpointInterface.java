package io.weft.vxlan.attach;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RouteTables;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Configures the interface inside an endpoint's namespace. */
public final class EndpointInterface {

  /** Multicast and limited broadcast, which would otherwise follow the default route or fail. */
  public static final List<IpPrefix> DISCOVERY_ROUTES =
      List.of(IpPrefix.parse("224.0.0.0/4"), IpPrefix.parse("255.255.255.255/32"));

  /**
   * The base metric of discovery routes. The interface index is added, so that each network has its
   * own routes, and the user's routes win.
   */
  static final int BASE_METRIC = 1000;

  /** The base metric of a backup default route, above IPv6's default of 1024. */
  private static final int BACKUP_METRIC = 2000;

  /** The link kinds that indicate a real LAN. A physical device has no kind. */
  private static final Set<String> LAN_KINDS = Set.of("", "macvlan", "ipvlan", "vlan");

  private static final int LINK_LOCAL_LENGTH = 64;

  private EndpointInterface() {}

  /**
   * Brings a running endpoint's interface up to date. It is found by MAC, as runtimes rename it.
   *
   * @param mayRaise false to leave a lower MTU in place
   * @return false if the interface is missing or down, so that the update must be repeated
   */
  static boolean update(Kernel host, String netns, MacAddress mac, int mtu, boolean mayRaise) {
    try (Kernel inside = host.enter(netns)) {
      LinkState link = find(inside, mac).orElse(null);
      if (link == null) {
        return false;
      }
      if (mtu < link.mtu() || (mayRaise && mtu > link.mtu())) {
        inside.change(new KernelChange.SetMtu(link.name(), mtu));
        // A route's MTU overrides the device's, even if it is higher.
        inside.routes().stream()
            .filter(route -> route.device().equals(link.name()) && route.mtu() > mtu)
            .forEach(route -> inside.change(new KernelChange.PutRoute(route.withMtu(mtu))));
      }
      if (link.up()) {
        enableDiscovery(host, netns, inside, link);
      }
      return link.up();
    }
  }

  /** An endpoint's interface, whatever its name. */
  public static Optional<LinkState> find(Kernel inside, MacAddress mac) {
    return inside.links().stream()
        .filter(l -> l.kind().equals(LinkState.VETH) && mac.equals(l.mac()))
        .findFirst();
  }

  /** Adds default routes. Those of an earlier interface keep precedence. */
  static void addDefaultRoutes(Kernel inside, LinkState link, List<InetAddress> routers) {
    if (routers.isEmpty()) {
      return;
    }
    boolean first =
        inside.links().stream()
            .noneMatch(l -> l.up() && l.index() != link.index() && !l.name().equals("lo"));
    int metric = first ? 0 : BACKUP_METRIC + link.index();
    routers.forEach(
        via -> inside.change(new KernelChange.PutRoute(Route.byDefault(via, link.name(), metric))));
  }

  /**
   * Whether the namespace exists, and a runtime has given it this interface and a default route.
   */
  public static boolean isRouted(Path netns, MacAddress mac, boolean ipv6) {
    try (NetworkNamespace namespace = NetworkNamespace.open(netns);
        Kernel inside = LinuxKernel.open(namespace)) {
      return find(inside, mac).filter(LinkState::up).isPresent()
          && namespace.call(() -> RouteTables.hasDefaultRoute(ipv6));
    } catch (LibcException _) {
      return false;
    }
  }

  /** Makes the namespace resolve an address of one of its subnets again. */
  public static void forgetNeighbour(Path netns, InetAddress ip) {
    try (NetworkNamespace namespace = NetworkNamespace.open(netns);
        Kernel inside = LinuxKernel.open(namespace)) {
      for (InterfaceAddress address : inside.addresses()) {
        if (address.prefix().contains(IpAddress.of(ip))) {
          inside.change(new KernelChange.RemoveNeighbour(address.device(), ip));
        }
      }
    }
  }

  /** Whether the namespace exists and is on a real LAN, which then keeps its multicast. */
  public static boolean hasLanInterface(Path netns) {
    try (NetworkNamespace namespace = NetworkNamespace.open(netns);
        Kernel inside = LinuxKernel.open(namespace)) {
      return hasLanInterface(inside);
    } catch (LibcException _) {
      return false;
    }
  }

  private static boolean hasLanInterface(Kernel inside) {
    return inside.links().stream()
        .anyMatch(link -> LAN_KINDS.contains(link.kind()) && !link.name().equals("lo"));
  }

  /** Adds what LAN discovery needs, except in the host's namespace, which has a LAN of its own. */
  static void enableDiscovery(Kernel host, String netns, Kernel inside, LinkState link) {
    if (host.namespaceId(netns).equals(host.namespaceId(Kernel.OWN_NAMESPACE))) {
      return;
    }
    if (!hasLanInterface(inside)) {
      for (IpPrefix destination : DISCOVERY_ROUTES) {
        inside.change(
            new KernelChange.PutRoute(
                new Route(destination, null, link.name(), BASE_METRIC + link.index())));
      }
    }
    MacAddress mac = link.mac();
    if (mac != null
        && inside.addresses().stream()
            .anyMatch(a -> a.device().equals(link.name()) && a.prefix().isIpv6())) {
      inside.change(
          new KernelChange.PutAddress(
              link.name(), new IpPrefix(mac.linkLocal(), LINK_LOCAL_LENGTH)));
    }
  }
}
