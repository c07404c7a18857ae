package io.weft.vxlan.attach;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Route;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One IP version's address on a container's uplink, as read from its namespace.
 *
 * <p>To hide the address, it is replaced with a local route, which answers ARP but which
 * getifaddrs(3) does not list. The uplink's routes get the Weft address as their source, and {@link
 * UplinkNat} translates between the two. The local route also records the address for the next
 * agent.
 *
 * @param outer the address that Docker assigned, and the length of its subnet
 * @param assigned whether it is on the device
 * @param routes the device's routes in the main table, those to its subnet first
 */
record HiddenAddress(LinkState uplink, IpPrefix outer, boolean assigned, List<Route> routes) {
  private static final int LINK_LOCAL_LENGTH = 64;

  /** Reads the namespace's state; empty if the uplink has no address of this IP version. */
  static Optional<HiddenAddress> read(
      Kernel inside, LinkState uplink, boolean ipv6, Supplier<List<IpPrefix>> gateways) {
    List<Route> routes = new ArrayList<>();
    for (Route route : inside.routes(Route.MAIN_TABLE)) {
      if (route.device().equals(uplink.name()) && isRoutable(route.destination(), ipv6)) {
        routes.add(route);
      }
    }
    routes.sort(Comparator.comparing(route -> route.via() != null));
    Optional<InetAddress> hidden =
        hiddenOn(inside, uplink).stream()
            .filter(ip -> IpPrefix.host(ip).isIpv6() == ipv6)
            .findFirst();
    Optional<IpPrefix> assigned =
        addressesOf(inside, uplink).stream()
            .filter(own -> isRoutable(own, ipv6) && own.length() < own.ip().bits())
            .filter(own -> hidden.map(own.address()::equals).orElse(true))
            .findFirst();
    if (assigned.isPresent() || hidden.isEmpty()) {
      return assigned.map(outer -> new HiddenAddress(uplink, outer, true, routes));
    }
    IpPrefix host = IpPrefix.host(hidden.get());
    if (routes.isEmpty()) {
      // The kernel deletes a route with its source address, as in a disconnect without the agent.
      for (IpPrefix gateway : gateways.get().stream().filter(host::overlaps).toList()) {
        routes.add(new Route(IpPrefix.around(gateway.ip(), gateway.length()), null, uplink.name()));
        routes.add(Route.byDefault(gateway.address(), uplink.name(), 0));
      }
    }
    int length =
        routes.stream()
            .filter(route -> route.via() == null && route.destination().contains(host))
            .mapToInt(route -> route.destination().length())
            .max()
            .orElse(host.length());
    return Optional.of(
        new HiddenAddress(uplink, new IpPrefix(host.address(), length), false, routes));
  }

  /** The addresses that are hidden on a device. */
  static List<InetAddress> hiddenOn(Kernel inside, LinkState device) {
    return inside.routes(Route.LOCAL_TABLE).stream()
        .filter(route -> route.device().equals(device.name()) && route.protocol() == Route.BOOT)
        .map(route -> route.destination().address())
        .toList();
  }

  static List<IpPrefix> addressesOf(Kernel inside, LinkState device) {
    return inside.addresses().stream()
        .filter(address -> address.device().equals(device.name()))
        .map(InterfaceAddress::prefix)
        .toList();
  }

  private static boolean isRoutable(IpPrefix prefix, boolean ipv6) {
    return prefix.isIpv6() == ipv6 && !(ipv6 && prefix.address().isLinkLocalAddress());
  }

  /** Whether Docker has finished. It cannot add its default route once the address is gone. */
  boolean isConfigured() {
    return !assigned
        || routes.stream()
            .anyMatch(route -> route.destination().length() == 0 || route.protocol() == Route.BOOT);
  }

  /** The address that stands in for the hidden one, if any. */
  Optional<InetAddress> substitute() {
    return routes.stream()
        .filter(route -> route.via() == null && route.protocol() == Route.BOOT)
        .flatMap(route -> Optional.ofNullable(route.source()).stream())
        .filter(source -> !source.equals(outer.address()))
        .findFirst();
  }

  /**
   * The changes that hide the address behind {@code own}. They must be sent together, because a
   * device loses its IPv4 routes with its last address.
   *
   * @param repeat whether to assign {@code own} to the uplink too
   */
  List<KernelChange> hide(InetAddress own, boolean repeat) {
    List<KernelChange> changes = new ArrayList<>();
    String device = uplink.name();
    if (repeat && !own.isLinkLocalAddress()) {
      changes.add(new KernelChange.PutAddress(device, IpPrefix.host(own)));
    }
    if (!assigned && substitute().equals(Optional.of(own))) {
      return changes;
    }
    if (outer.isIpv6()) {
      // Unlike ARP, neighbour discovery ignores local routes.
      changes.add(new KernelChange.ProxyNeighbour(device, outer.address()));
      changes.add(new KernelChange.PutRoute(localRoute()));
      if (own.isLinkLocalAddress()) {
        // The kernel's own copy is unusable until duplicate address detection ends.
        IpPrefix linkLocal = new IpPrefix(own, LINK_LOCAL_LENGTH);
        changes.add(new KernelChange.RemoveAddress(device, linkLocal));
        changes.add(new KernelChange.PutAddress(device, linkLocal));
      }
    }
    changes.add(new KernelChange.RemoveAddress(device, outer));
    substitute().filter(old -> !old.equals(own)).ifPresent(old -> unrepeat(old, changes));
    changes.add(new KernelChange.PutRoute(localRoute()));
    routes.forEach(route -> changes.add(new KernelChange.PutRoute(from(own, route))));
    return changes;
  }

  /** The changes that undo {@link #hide}. */
  List<KernelChange> restore() {
    List<KernelChange> changes = new ArrayList<>();
    IpPrefix subnet = IpPrefix.around(outer.ip(), outer.length());
    for (Route route : routes) {
      if (route.destination().equals(subnet) && route.protocol() == Route.BOOT) {
        changes.add(new KernelChange.RemoveRoute(route)); // the address brings its own
      }
    }
    changes.add(new KernelChange.PutAddress(uplink.name(), outer));
    for (Route route : routes) {
      if (!route.destination().equals(subnet)) {
        changes.add(new KernelChange.PutRoute(from(null, route)));
      }
    }
    changes.add(new KernelChange.RemoveRoute(localRoute()));
    substitute().ifPresent(old -> unrepeat(old, changes));
    return changes;
  }

  private void unrepeat(InetAddress old, List<KernelChange> changes) {
    if (!old.isLinkLocalAddress()) {
      changes.add(new KernelChange.RemoveAddress(uplink.name(), IpPrefix.host(old)));
    }
  }

  /** Its metric keeps it apart from the route that the kernel has for an assigned address. */
  private Route localRoute() {
    return new Route(IpPrefix.host(outer.address()), null, uplink.name(), 1)
        .in(Route.LOCAL_TABLE, Route.BOOT);
  }

  /** Keeps the key and the protocol by which Docker later deletes its default route. */
  private static Route from(@Nullable InetAddress source, Route route) {
    return new Route(
        route.destination(),
        route.via(),
        route.device(),
        route.metric(),
        route.table(),
        Route.BOOT,
        source,
        route.mtu());
  }

  /** The IPv6 source for a container whose Weft networks have no IPv6. */
  Optional<InetAddress> linkLocal() {
    return Optional.ofNullable(uplink.mac()).filter(_ -> outer.isIpv6()).map(MacAddress::linkLocal);
  }
}
