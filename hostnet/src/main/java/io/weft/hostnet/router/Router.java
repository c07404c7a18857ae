package io.weft.hostnet.router;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.RouterAddresses;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Neighbour;
import io.weft.vxlan.kernel.PortSettings;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RoutingRule;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.kernel.VethSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The router's namespace and devices. All of it is kernel state, which the next agent adopts.
 *
 * <p>The main table has only the default route, and {@link #CLIENTS} serves only packets from the
 * uplink. So nothing leads from one leg to another, and one network's subnet hides no LAN from
 * another.
 */
final class Router implements AutoCloseable {
  /** The router's end of {@link DeviceNames#ROUTER_UPLINK}. */
  static final String UPLINK = "out";

  /** Fixed, so that the host's neighbour entries survive a rebuild. */
  static final MacAddress UPLINK_MAC = MacAddress.parse("0e:77:66:74:00:02");

  private static final int CLIENTS = 100;
  private static final int LINK_LOCAL_LENGTH = 64;
  private static final List<Boolean> FAMILIES = List.of(false, true);
  private static final PortSettings LEG_PORT = new PortSettings(false, false);
  private static final PortSettings UPLINK_PORT = new PortSettings(true, true, true, false);

  private final Kernel host;
  private final NetworkNamespace namespace;
  private final Kernel inside;
  private final TableReconciler table;
  private final SetContents elements = new SetContents();
  private final Map<Integer, Leg> legs = new TreeMap<>();

  /** The clients in {@link #elements}. */
  private final Set<Client> translated = new HashSet<>();

  /** The clients whose anchors, routes and neighbours are known to be in place. */
  private final Set<Client> routed = new HashSet<>();

  private @Nullable DockerBridge bridge;

  /** Takes over a namespace, and closes it in the end. */
  Router(Kernel host, NetworkNamespace namespace) {
    this.host = host;
    this.namespace = namespace;
    inside = LinuxKernel.open(namespace);
    table = new TableReconciler(inside.nftables(), RouterRules.TABLE);
    RouterRules.constants().forEach(elements::add);
  }

  NetworkNamespace namespace() {
    return namespace;
  }

  List<Leg> legs() {
    return List.copyOf(legs.values());
  }

  /** Sets up a new namespace, which has inherited the host's IPv4 settings. */
  void configure() {
    List<KernelChange> changes = new ArrayList<>();
    for (String device : List.of("all", "default")) {
      Stream.of("rp_filter", "arp_ignore", "arp_filter", "proxy_arp", "send_redirects")
          .forEach(name -> changes.add(set(false, device, name, 0)));
      changes.add(set(true, device, "disable_ipv6", 0));
      changes.add(set(true, device, "proxy_ndp", 1));
      FAMILIES.forEach(ipv6 -> changes.add(set(ipv6, device, "forwarding", 1)));
    }
    changes.add(new KernelChange.SetUp("lo", true));
    namespace.run(() -> inside.changeAll(changes));
  }

  /**
   * Connects the router to a network's bridge, or repairs that. Does nothing while the bridge is
   * missing.
   */
  void connect(Leg leg) {
    LinkState master = host.link(DeviceNames.bridge(leg.vni())).orElse(null);
    if (master == null) {
      return;
    }
    String name = leg.device();
    boolean created = wire(name, name, RouterAddresses.MAC, master.name(), master.mtu(), LEG_PORT);
    if (created || !leg.equals(legs.get(leg.vni()))) {
      List<KernelChange> changes = new ArrayList<>(List.of(set(false, name, "arp_ignore", 1)));
      List<IpPrefix> wanted = new ArrayList<>(leg.addresses());
      wanted.add(linkLocal(RouterAddresses.MAC));
      wanted.removeIf(own -> own.isIpv6() && !hasIpv6());
      inside.addresses().stream()
          .filter(own -> own.device().equals(name) && !wanted.contains(own.prefix()))
          .forEach(own -> changes.add(new KernelChange.RemoveAddress(name, own.prefix())));
      wanted.forEach(own -> changes.add(new KernelChange.PutAddress(name, own)));
      inside.changeAll(changes);
      legs.put(leg.vni(), leg);
    }
  }

  /**
   * Deletes the legs and anchors that are not in use. It lists the router's devices, and a deletion
   * is slow.
   */
  void retain(Set<Integer> vnis) {
    legs.keySet().retainAll(vnis);
    Set<String> anchors = translated.stream().map(Client::anchor).collect(Collectors.toSet());
    inside.changeAll(
        inside.links().stream()
            .map(LinkState::name)
            .filter(name ->
                name.startsWith(Client.ANCHOR)
                    ? !anchors.contains(name)
                    : DeviceNames.vniOfRouter(name).stream().anyMatch(vni -> !vnis.contains(vni)))
            .map(KernelChange.DeleteLink::new)
            .toList());
  }

  /** Translates for these clients and no others. {@link #route} makes each reachable. */
  void translate(DockerBridge current, Collection<Client> clients) {
    connect(current);
    Set<Client> wanted = Set.copyOf(clients);
    for (Client gone : translated.stream().filter(client -> !wanted.contains(client)).toList()) {
      translated.remove(gone);
      routed.remove(gone);
      RouterRules.elements(gone).forEach(elements::remove);
      unroute(gone);
    }
    clients.stream()
        .filter(translated::add)
        .forEach(client -> RouterRules.elements(client).forEach(elements::add));
    RouterRules rules = new RouterRules(current, legs());
    table.apply(rules, rules::fill, elements);
  }

  private void connect(DockerBridge current) {
    if (!wire(
            DeviceNames.ROUTER_UPLINK,
            UPLINK,
            UPLINK_MAC,
            DeviceNames.DOCKER_BRIDGE,
            current.mtu(),
            UPLINK_PORT)
        && current.equals(bridge)) {
      return;
    }
    List<KernelChange> changes = new ArrayList<>();
    for (boolean ipv6 : FAMILIES) {
      current
          .gateway(ipv6)
          .ifPresent(gateway -> {
            if (ipv6) {
              changes.add(set(true, UPLINK, Sysctl.PROXY_DELAY, 0));

              changes.add(new KernelChange.PutAddress(UPLINK, linkLocal(UPLINK_MAC)));
            }
            changes.add(
                new KernelChange.PutNeighbour(new Neighbour(UPLINK, gateway, current.mac())));
            changes.add(new KernelChange.PutRoute(Route.byDefault(gateway, UPLINK, 0)));
            Stream.of(UPLINK, "lo")
                .forEach(from ->
                    changes.add(
                        new KernelChange.PutRule(
                            RoutingRule.fromDevice(CLIENTS, CLIENTS, ipv6, from))));
          });
    }
    inside.changeAll(changes);
    bridge = current;
  }

  /**
   * Keeps a veth pair between a bridge of the host and the router, and returns whether it is new.
   */
  private boolean wire(
      String port, String name, MacAddress mac, String master, int mtu, PortSettings settings) {
    LinkState link = host.link(port).orElse(null);
    boolean created = link == null || inside.link(name).isEmpty();
    if (created) {
      // A former router's namespace may still be alive in a copy of its mount.
      host.changeAll(
          List.of(
              new KernelChange.DeleteLink(port),
              new KernelChange.CreateVeth(
                  new VethSpec(port, "weft router", mtu, name, mac, namespace.fd())),
              new KernelChange.NoIpv6Autoconf(port)));
      routed.clear();
    }
    if (link == null
        || created
        || !link.up()
        || link.mtu() != mtu
        || !master.equals(link.master())) {
      inside.changeAll(
          List.of(
              new KernelChange.NoIpv6Autoconf(name),
              new KernelChange.SetMtu(name, mtu),
              new KernelChange.SetUp(name, true)));
      host.changeAll(
          List.of(
              new KernelChange.SetMtu(port, mtu),
              new KernelChange.SetMaster(port, master),
              new KernelChange.TunePort(port, settings),
              new KernelChange.SetUp(port, true),
              new KernelChange.PutBridgeFdb(port, mac)));
    }
    return created;
  }

  boolean isRouted(Client client) {
    return routed.contains(client);
  }

  /** Makes the router answer for a client's outer addresses, and reach its inner ones. */
  void route(Client client, Kernel container) {
    String anchor = client.anchor();
    if (inside.link(anchor).isEmpty()) {
      container.change(new KernelChange.CreateMacvlan(client.uplink(), anchor, namespace.fd()));
    }
    List<KernelChange> changes =
        new ArrayList<>(
            List.of(new KernelChange.NoIpv6Autoconf(anchor), new KernelChange.SetUp(anchor, true)));
    for (Client.Mapping mapping : client.mappings()) {
      Route inner = innerRoute(mapping);
      changes.add(
          new KernelChange.PutNeighbour(
              new Neighbour(inner.device(), mapping.inner(), mapping.mac())));
      changes.add(new KernelChange.PutRoute(inner));
      changes.add(new KernelChange.PutRoute(outerRoute(client, mapping)));
      if (mapping.isIpv6()) { // unlike ARP, neighbour discovery ignores local routes
        changes.add(new KernelChange.ProxyNeighbour(UPLINK, mapping.outer()));
      }
    }
    inside.changeAll(changes);
    routed.add(client);
  }

  /** Leaves the anchor, which usually goes with the container a moment later. */
  private void unroute(Client client) {
    for (Client.Mapping mapping : client.mappings()) {
      Route inner = innerRoute(mapping);
      inside.changeAll(
          List.of(
              new KernelChange.RemoveRoute(outerRoute(client, mapping)),
              new KernelChange.RemoveRoute(inner),
              new KernelChange.RemoveNeighbour(inner.device(), mapping.inner())));
      host.change(new KernelChange.RemoveNeighbour(DeviceNames.DOCKER_BRIDGE, mapping.outer()));
    }
  }

  private static Route innerRoute(Client.Mapping mapping) {
    return new Route(
            IpPrefix.host(RouterRules.routed(mapping.inner())), null, Leg.device(mapping.vni()))
        .in(CLIENTS, Route.PROTOCOL);
  }

  private static Route outerRoute(Client client, Client.Mapping mapping) {
    return new Route(IpPrefix.host(mapping.outer()), null, client.anchor())
        .in(Route.LOCAL_TABLE, Route.PROTOCOL);
  }

  private static boolean hasIpv6() {
    return Files.exists(Path.of("/proc/net/if_inet6"));
  }

  static IpPrefix linkLocal(MacAddress mac) {
    return new IpPrefix(mac.linkLocal(), LINK_LOCAL_LENGTH);
  }

  private static KernelChange set(boolean ipv6, String device, String name, int value) {
    return new KernelChange.SetSysctl(new Sysctl(ipv6, device, name), value);
  }

  @Override
  public void close() {
    inside.close();
    namespace.close();
  }
}
