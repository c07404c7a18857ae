package io.weft.hostnet.router;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RoutingRule;
import io.weft.vxlan.kernel.Sysctl;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One reading of the interface that Docker gives a container on docker_gwbridge. Once the router
 * stands in for it, both of its ends are down, and only the alias of the host's end records its
 * addresses.
 */
final class Uplink {
  private static final String ALIAS = "weft router:";

  /** Metrics above those of Docker's default routes, which it cannot add if theirs is taken. */
  private static final int METRIC = 100;

  private static final int METRIC_IPV6 = 2_048;

  private final Kernel host;
  private final Kernel inside;
  private final DockerBridge bridge;
  private final List<LinkState> links;
  private final LinkState link;
  private final LinkState port;

  private Uplink(
      Kernel host,
      Kernel inside,
      DockerBridge bridge,
      List<LinkState> links,
      LinkState link,
      LinkState port) {
    this.host = host;
    this.inside = inside;
    this.bridge = bridge;
    this.links = links;
    this.link = link;
    this.port = port;
  }

  static Optional<Uplink> find(LinuxKernel host, Kernel inside, DockerBridge bridge) {
    List<LinkState> links = inside.links();
    for (LinkState link : links) {
      LinkState port = link.peer() == null ? null : host.link(link.peer().index()).orElse(null);
      if (port != null
          && DeviceNames.DOCKER_BRIDGE.equals(port.master())
          && port.peer() != null
          && port.peer().index() == link.index()) {
        return Optional.of(new Uplink(host, inside, bridge, links, link, port));
      }
    }
    return Optional.empty();
  }

  /** The inner address of each outer one, as recorded; empty while the uplink is Docker's. */
  private Map<InetAddress, InetAddress> recorded() {
    Map<InetAddress, InetAddress> pairs = new LinkedHashMap<>();
    if (port.alias().startsWith(ALIAS)) {
      Stream.of(port.alias().split(" ", -1))
          .map(word -> word.split("=", -1))
          .filter(pair -> pair.length == 2)
          .forEach(
              pair -> pairs.put(InetAddress.ofLiteral(pair[0]), InetAddress.ofLiteral(pair[1])));
    }
    return pairs;
  }

  /**
   * The client that the container should be; empty while Docker is still configuring it.
   *
   * @param configured whether Docker is known to have finished
   */
  Optional<Client> client(String netns, List<Member> members, boolean configured) {
    Map<InetAddress, InetAddress> recorded = recorded();
    List<Client.Mapping> mappings = new ArrayList<>();
    for (InetAddress outer : recorded.isEmpty() ? assigned(configured) : recorded.keySet()) {
      boolean ipv6 = outer instanceof Inet6Address;
      // A container keeps its way out while that network stays, since a change cuts its
      // connections.
      members.stream()
          .filter(member -> deviceOf(member.mac()).isPresent())
          .min(
              Comparator.comparing((Member member) -> member.address(ipv6).isLinkLocalAddress())
                  .thenComparing(member -> !member.address(ipv6).equals(recorded.get(outer)))
                  .thenComparing(member -> deviceOf(member.mac()).orElseThrow()))
          .ifPresent(member ->
              mappings.add(
                  new Client.Mapping(
                      outer, member.address(ipv6), member.leg().vni(), member.mac())));
    }
    return mappings.isEmpty()
        ? Optional.empty()
        : Optional.of(new Client(netns, link.name(), port.index(), mappings));
  }

  /**
   * The addresses that Docker assigned. None until each has its default route, which Docker could
   * not add afterwards.
   */
  private List<InetAddress> assigned(boolean configured) {
    Map<Boolean, InetAddress> byFamily = new TreeMap<>();
    addresses().stream()
        .filter(own -> bridge.gatewayOf(own.address()).isPresent())
        .forEach(own -> byFamily.putIfAbsent(own.isIpv6(), own.address()));
    Set<Boolean> routed =
        routes(Route.MAIN_TABLE)
            .filter(route -> route.via() != null || route.protocol() == Route.BOOT)
            .map(route -> route.destination().isIpv6())
            .collect(Collectors.toSet());
    return configured || routed.containsAll(byFamily.keySet())
        ? List.copyOf(byFamily.values())
        : List.of();
  }

  /**
   * Moves the container's outside traffic to the router, which must already serve the client. Each
   * step can be repeated.
   */
  void divert(Client client, Function<Integer, Leg> legs) {
    String alias =
        client.mappings().stream()
            .map(m -> IpAddress.of(m.outer()) + "=" + IpAddress.of(m.inner()))
            .collect(Collectors.joining(" ", ALIAS + " ", ""));
    boolean docker = port.up();
    if (!docker && alias.equals(port.alias())) {
      return; // the container may have replaced its default route on purpose
    }
    List<Route> former = docker ? routesViaHost() : List.of();
    for (Client.Mapping mapping : client.mappings()) {
      redirect(mapping, legs.apply(mapping.vni()), former, !docker);
    }
    host.change(new KernelChange.SetAlias(port.name(), alias));
    if (docker) {
      conceal();
      OpenConnections.carryOver(host, inside, client);
      client
          .mappings()
          .forEach(m ->
              host.change(new KernelChange.RemoveNeighbour(DeviceNames.DOCKER_BRIDGE, m.outer())));
      inside.change(new KernelChange.SetUp(link.name(), false));
      host.change(new KernelChange.SetUp(port.name(), false));
    }
  }

  /** Gives one IP version the routes that led to the host, or else a default route. */
  private void redirect(Client.Mapping mapping, Leg leg, List<Route> former, boolean addDefault) {
    boolean ipv6 = mapping.isIpv6();
    String device = deviceOf(mapping.mac()).orElseThrow();
    InetAddress via = leg.nextHop(ipv6);
    List<KernelChange> changes = new ArrayList<>();
    if (ipv6) {
      // Docker may have disabled IPv6, and the kernel's own address would wait for duplicate
      // address detection.
      inside.ensure(new Sysctl(true, device, "disable_ipv6"), 0);
      if (mapping.inner().isLinkLocalAddress()) {
        changes.add(new KernelChange.RemoveAddress(device, Router.linkLocal(mapping.mac())));
      }
      changes.add(new KernelChange.PutAddress(device, Router.linkLocal(mapping.mac())));
    } else { // before Linux 5.14, a subnet's lowest address is a broadcast address
      changes.add(
          new KernelChange.RemoveRoute(
              new Route(IpPrefix.host(via), null, device).in(Route.LOCAL_TABLE, Route.PROTECTED)));
    }
    for (Route old : addDefault ? List.of(Route.byDefault(via, device, 0)) : former) {
      if (old.destination().isIpv6() == ipv6) {
        boolean dockers =
            old.destination().length() == 0 && old.table() == Route.MAIN_TABLE && old.metric() == 0;
        changes.add(
            new KernelChange.PutRoute(
                new Route(
                    old.destination(),
                    via,
                    device,
                    dockers ? metric(ipv6) : old.metric(),
                    old.table(),
                    Route.BOOT,
                    null,
                    0)));
      }
    }
    inside.changeAll(changes);
  }

  /** The uplink's routes through the host. A VPN client may have added its own, in any table. */
  private List<Route> routesViaHost() {
    return Stream.concat(
            Stream.of(Route.MAIN_TABLE), inside.rules().stream().map(RoutingRule::table))
        .distinct()
        .flatMap(this::routes)
        .filter(route -> route.via() != null)
        .toList();
  }

  /**
   * Assigns the IPv4 address to the uplink, which stays down. Docker finds an interface by its
   * address in a live restore.
   */
  void reveal() {
    assign(outer -> outer instanceof Inet4Address);
  }

  /** Removes the uplink's addresses. */
  void conceal() {
    inside.changeAll(
        addresses().stream().map(own -> new KernelChange.RemoveAddress(link.name(), own)).toList());
  }

  /** Gives the uplink back to a container that needs it for another driver's network. */
  void restore() {
    if (recorded().isEmpty()) {
      return;
    }
    host.change(new KernelChange.SetUp(port.name(), true));
    inside.change(new KernelChange.SetUp(link.name(), true));
    assign(_ -> true);
    for (InetAddress outer : recorded().keySet()) {
      bridge
          .gatewayOf(outer)
          .ifPresent(gateway ->
              inside.change(
                  new KernelChange.PutRoute(
                      Route.byDefault(gateway.address(), link.name(), 0)
                          .in(Route.MAIN_TABLE, Route.BOOT))));
    }
    host.change(new KernelChange.SetAlias(port.name(), ""));
  }

  private void assign(Predicate<InetAddress> which) {
    for (InetAddress outer : recorded().keySet().stream().filter(which).toList()) {
      bridge
          .gatewayOf(outer)
          .ifPresent(gateway ->
              inside.change(
                  new KernelChange.PutAddress(link.name(), new IpPrefix(outer, gateway.length()))));
    }
  }

  /** Removes the default routes to the router from a namespace whose uplink is gone. */
  static void removeRoutes(Kernel inside, List<Member> members) {
    inside.changeAll(
        inside.routes(Route.MAIN_TABLE).stream()
            .filter(route ->
                route.destination().length() == 0
                    && members.stream()
                        .anyMatch(member ->
                            member.leg().nextHop(route.destination().isIpv6()).equals(route.via())))
            .map(KernelChange.RemoveRoute::new)
            .toList());
  }

  private static int metric(boolean ipv6) {
    return ipv6 ? METRIC_IPV6 : METRIC;
  }

  private Stream<Route> routes(int table) {
    return inside.routes(table).stream().filter(route -> route.device().equals(link.name()));
  }

  private List<IpPrefix> addresses() {
    return inside.addresses().stream()
        .filter(own -> own.device().equals(link.name()))
        .map(InterfaceAddress::prefix)
        .toList();
  }

  private Optional<String> deviceOf(MacAddress mac) {
    return links.stream()
        .filter(
            other -> other.up() && other.kind().equals(LinkState.VETH) && mac.equals(other.mac()))
        .map(LinkState::name)
        .findFirst();
  }
}
