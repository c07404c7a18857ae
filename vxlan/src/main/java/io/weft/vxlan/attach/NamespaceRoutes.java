package io.weft.vxlan.attach;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RouteReconciler;
import io.weft.vxlan.kernel.RoutingRule;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** One reconciliation of the routes and rules in a namespace that has endpoints. */
final class NamespaceRoutes {
  private final Kernel inside;
  private final List<LinkState> links;
  private final List<InterfaceAddress> addresses;
  private final List<Route> actual;
  private final Map<String, LinkState> others = new TreeMap<>();
  private final RouteReconciler wanted = new RouteReconciler();

  NamespaceRoutes(Kernel inside) {
    this.inside = inside;
    links = inside.links();
    addresses = inside.addresses();
    actual = inside.routes();
    links.forEach(link -> others.put(link.name(), link));
  }

  /** Takes charge of an endpoint's interface, if it is there and up. Runtimes rename it. */
  Optional<LinkState> claim(MacAddress mac) {
    Optional<LinkState> found =
        links.stream()
            .filter(
                link -> link.up() && link.kind().equals(LinkState.VETH) && mac.equals(link.mac()))
            .findFirst();
    found.ifPresent(link -> others.remove(link.name()));
    return found;
  }

  /** Routes to advertised subnets, and keeps the existing routes that {@code inherited} accepts. */
  void advertise(
      LinkState link,
      Map<IpPrefix, InetAddress> nextHops,
      Set<IpPrefix> unreachable,
      Predicate<IpPrefix> inherited) {
    actual.stream()
        .filter(r -> isAdvertised(r) && r.device().equals(link.name()))
        .filter(r -> inherited.test(r.destination()))
        .forEach(wanted::add);
    int metric = EndpointInterface.BASE_METRIC + link.index();
    nextHops.forEach((to, via) -> wanted.add(new Route(to, via, link.name(), metric)));
    // On the link, nobody answers for these addresses, and no packet leaves the host unencrypted.
    for (IpPrefix to : unreachable) {
      boolean kept =
          inherited.test(to)
              && actual.stream().anyMatch(r -> isAdvertised(r) && r.destination().equals(to));
      if (!kept && addressesOf(link).stream().anyMatch(own -> own.isIpv6() == to.isIpv6())) {
        wanted.add(new Route(to, null, link.name(), metric));
      }
    }
  }

  /**
   * Routes by source address, for a namespace with several endpoints of one network. Linux would
   * send all replies through the first interface, where the source checks drop the others'
   * addresses.
   */
  void routeBySource(LinkState link) {
    int table = KernelIds.TABLE_SUBNET + link.index();
    for (IpPrefix own : addressesOf(link)) {
      IpPrefix subnet = IpPrefix.around(own.ip(), own.length());
      wanted.add(new Route(subnet, null, link.name()).in(table, Route.PROTOCOL));
      wanted.add(
          RoutingRule.fromAddress(KernelIds.ENDPOINT_RULE_SUBNET, table, own.address(), false));
    }
  }

  /**
   * Routes the replies to routed clients, which must not follow a default route that leads
   * elsewhere.
   *
   * @param shared whether that route is the Docker router's. It has the same source address, so
   *     only a mark tells the replies apart
   */
  void routeReplies(
      LinkState link, List<IpPrefix> gateway, List<PortRange> preserved, boolean shared) {
    int table = KernelIds.TABLE_REPLY + link.index();
    List<Integer> udp =
        preserved.stream()
            .filter(port -> port.protocol() == PortRange.Protocol.UDP)
            .map(PortRange::first)
            .toList();
    Map<Boolean, IpPrefix> routed = new TreeMap<>();
    for (IpPrefix own : addressesOf(link)) {
      InetAddress ip = own.address();
      for (IpPrefix via : gateway.stream().filter(own::overlaps).toList()) {
        wanted.add(Route.byDefault(via.address(), link.name(), 0).in(table, Route.PROTOCOL));
        wanted.add(
            RoutingRule.fromAddress(KernelIds.ENDPOINT_RULE_MAIN, Route.MAIN_TABLE, ip, true));
        wanted.add(
            RoutingRule.fromAddress(KernelIds.ENDPOINT_RULE_REPLY, table, ip, false)
                .withMark(shared ? KernelIds.ENDPOINT_MARK_REPLY : 0));
        routed.putIfAbsent(own.isIpv6(), own);
      }
      // UDP is routed before it has a source address.
      IpPrefix any = Route.anywhere(own.isIpv6());
      udp.forEach(p -> wanted.add(RoutingRule.udp(KernelIds.ENDPOINT_RULE_UDP, table, any, p, 0)));
    }
    UdpReplies.apply(inside, link.index(), List.copyOf(routed.values()), udp);
    if (shared) {
      ReplyMarks.apply(inside, link, List.copyOf(routed.values()));
    }
  }

  private List<IpPrefix> addressesOf(LinkState link) {
    return addresses.stream()
        .filter(address -> address.device().equals(link.name()))
        .map(InterfaceAddress::prefix)
        .filter(own -> !own.isIpv6() || !own.address().isLinkLocalAddress())
        .toList();
  }

  /**
   * Installs the wanted routes and rules, and removes the rules of interfaces that no longer exist.
   * An existing interface keeps its routes and rules unless {@link #claim} returned it.
   */
  void apply() {
    List<Route> owned =
        actual.stream()
            .filter(route -> !others.containsKey(route.device()))
            .filter(route -> route.table() != Route.MAIN_TABLE || isAdvertised(route))
            .toList();
    wanted.apply(inside, owned, inside.rules().stream().filter(this::owns).toList());
  }

  /** Default and discovery routes carry Weft's protocol too, but have other owners. */
  private static boolean isAdvertised(Route route) {
    return route.destination().length() > 0
        && !EndpointInterface.DISCOVERY_ROUTES.contains(route.destination())
        && (route.via() != null
            || (route.table() == Route.MAIN_TABLE && route.protocol() == Route.PROTOCOL));
  }

  private boolean owns(RoutingRule rule) {
    return switch (rule.priority()) {
      case KernelIds.ENDPOINT_RULE_SUBNET -> ownsIndex(rule.table() - KernelIds.TABLE_SUBNET);
      case KernelIds.ENDPOINT_RULE_REPLY, KernelIds.ENDPOINT_RULE_UDP ->
          ownsIndex(rule.table() - KernelIds.TABLE_REPLY);
      case KernelIds.ENDPOINT_RULE_MAIN ->
          rule.skipDefault()
              && rule.from().equals(IpPrefix.host(rule.from().address()))
              && addresses.stream()
                  .filter(address -> others.containsKey(address.device()))
                  .noneMatch(address -> rule.from().contains(address.prefix().ip()));
      default -> false;
    };
  }

  private boolean ownsIndex(int index) {
    return index > 0 && others.values().stream().noneMatch(link -> link.index() == index);
  }
}
