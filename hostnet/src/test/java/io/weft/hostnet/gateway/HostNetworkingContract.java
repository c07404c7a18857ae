package io.weft.hostnet.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.collect.PersistentMap;
import io.weft.hostnet.filter.PortFilters;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableEditor;
import io.weft.linux.nftables.TableHolder;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.attach.EndpointInterface;
import io.weft.vxlan.attach.EndpointMtus;
import io.weft.vxlan.attach.EndpointRoutes;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredRouting;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.RoutedEndpoint;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RouteReconciler;
import io.weft.vxlan.kernel.RoutingRule;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.kernel.VethSpec;
import io.weft.vxlan.kernel.VxlanFactory;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.ReconcileDepth;
import io.weft.vxlan.reconcile.Reconciler;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The managers of sysctls, gateways and routes behave alike on Linux and on the model. */
abstract class HostNetworkingContract {
  static final IpPrefix LAN = IpPrefix.parse("192.0.2.0/24");
  static final InetAddress ROUTER = InetAddress.ofLiteral("10.7.0.9");
  static final DesiredGateway GATEWAY =
      new DesiredGateway(
          "aaaaaaaaaaa",
          MacAddress.parse("02:00:00:00:07:09"),
          List.of(IpPrefix.parse("10.7.0.9/16"), IpPrefix.parse("fd07::9/64")),
          true,
          List.of(),
          100,
          List.of(IpPrefix.parse("10.7.1.0/24"), IpPrefix.parse("fd07::100/120")));
  static final DesiredRouting PLAIN = new DesiredRouting(null, Map.of(), GATEWAY.subnets());
  static final DesiredRouting ROUTED =
      new DesiredRouting(GATEWAY, Map.of(LAN, ROUTER), GATEWAY.subnets());

  Kernel host;
  Kernel inside;
  int insideFd;
  String insidePath;
  DesiredRouting routing = PLAIN;
  ForwardingState forwarding = new ModelForwardingState();
  private PersistentMap<String, FilterNetwork.Port> ports = PersistentMap.empty();
  private PersistentMap<String, List<PortRange>> preserved = PersistentMap.empty();
  private Optional<List<ServiceNetwork>> services = Optional.of(List.of());
  private Settled settled = Settled.ALL;
  private int mtu = 1400;
  Managers managers;
  private PublishedPorts publisher;
  private PersistentMap<String, RoutedEndpoint> published = PersistentMap.empty();
  private PersistentMap<InetAddress, FilterNetwork.Identity> owners =
      FilterNetwork.empty(7).addresses();
  TableHolder holder = TableHolder.NONE;
  HostAccess access;
  List<String> repairs;

  void restart() {
    publisher = new PublishedPorts(host);
    access = new HostAccess(host, 7943, forwarding, holder);
    managers =
        new Managers(
            List.of(
                access,
                new HostInterfaces(host, access),
                new BridgeSysctls(host, access),
                new GatewayBridges(host, access),
                publisher,
                new EndpointRoutes(host)));
  }

  void apply(ReconcileDepth depth) {
    assertThat(attempt(depth)).isEmpty();
  }

  DesiredState desired() {
    var local =
        PersistentMap.index(
            ports.values().stream().map(FilterNetwork.Port::port).toList(), LocalPort::deviceName);
    var network =
        new DesiredNetwork(
            7,
            mtu,
            local,
            PersistentMap.empty(),
            PersistentMap.empty(AddressOrder.BY_OCTETS),
            List.of(),
            false,
            routing);
    var filter = new FilterNetwork(7, true, List.of(), ports, owners, List.of(), preserved);
    return new DesiredState(
            InetAddress.ofLiteral("10.99.0.1"), List.of(network), List.of(), settled)
        .withPolicy(new DesiredPolicy(1, List.of(filter), false))
        .withServices(services)
        .withPublished(published);
  }

  Map<String, ApplyFailure> attempt(ReconcileDepth depth) {
    DesiredState desired = desired();
    assertThat(
            new Reconciler(7943, true).reconcile(host, VxlanFactory.IN_PLACE, desired).failures())
        .isEmpty();
    ApplyReport report = managers.apply(desired, depth);
    repairs = report.damage();
    assertThat(report.failures()).isEmpty();
    return managers.degraded();
  }

  String attach(int n) {
    var port = new LocalPort("0000000000" + n, new MacAddress(0x0200_0000_0700L + n));
    String name = "eth" + n;
    host.change(
        new KernelChange.CreateVeth(
            new VethSpec(port.deviceName(), "", 1400, name, port.mac(), insideFd)));
    inside.changeAll(
        List.of(
            new KernelChange.NoIpv6Autoconf(name),
            new KernelChange.PutAddress(name, IpPrefix.parse("10.7.0." + n + "/16")),
            new KernelChange.PutAddress(name, IpPrefix.parse("fd07::" + n + "/64")),
            new KernelChange.SetUp(name, true)));
    var identity =
        new FilterNetwork.Identity(
            port.endpointId(), port.mac(), List.of(), List.of(), new TreeMap<>());
    ports =
        ports.with(port.endpointId(), new FilterNetwork.Port(port.withNetns(insidePath), identity));
    for (String ip : List.of("10.7.0." + n, "fd07::" + n)) {
      owners = owners.with(InetAddress.ofLiteral(ip), identity);
    }
    return port.endpointId();
  }

  static List<RoutingRule> rules(Kernel kernel) {
    return kernel.rules().stream()
        .filter(rule -> !Set.of(0, 32_766, 32_767).contains(rule.priority()))
        .toList();
  }

  void preserve(String id, int port) {
    preserved = preserved.with(id, List.of(new PortRange(PortRange.Protocol.UDP, port, port)));
  }

  private boolean hasIpv6() {
    return host.sysctl(new Sysctl(true, "wfb7", "disable_ipv6")).orElseThrow() == 0;
  }

  @Test
  void sourceRoutesAreRetriedUntilTheInterfaceIsUp() {
    attach(1);
    attach(2);
    inside.change(new KernelChange.SetUp("eth2", false));
    apply(ReconcileDepth.CHANGES);
    assertThat(managers.needsPolling()).isTrue();
    assertThat(inside.routes()).extracting(Route::device).containsOnly("eth1");
    inside.change(new KernelChange.SetUp("eth2", true));
    apply(ReconcileDepth.DRIFT);
    assertThat(inside.routes()).extracting(Route::device).containsOnly("eth1", "eth2");
    assertThat(managers.needsPolling()).isFalse();
  }

  @Test
  void anInterfaceThatStaysDownIsLeftToTheResync() {
    attach(1);
    attach(2);
    inside.change(new KernelChange.SetUp("eth2", false));
    for (int i = 0; i < Managers.PROMPT_RETRIES; i++) {
      apply(ReconcileDepth.DRIFT);
    }
    assertThat(managers.needsPolling()).isFalse();
    inside.change(new KernelChange.SetUp("eth2", true));
    apply(ReconcileDepth.RESYNC);
    assertThat(inside.routes()).extracting(Route::device).containsOnly("eth1", "eth2");
  }

  @Test
  void aRefusedRouteIsReportedAndRetried() {
    attach(1);
    IpPrefix lan = IpPrefix.parse("2001:db8::/64");
    routing =
        new DesiredRouting(null, Map.of(lan, InetAddress.ofLiteral("fd07::9")), GATEWAY.subnets());
    inside.ensure(new Sysctl(true, "eth1", "disable_ipv6"), 1);
    assertThat(attempt(ReconcileDepth.CHANGES)).containsOnlyKeys(EndpointRoutes.NAME);
    inside.ensure(new Sysctl(true, "eth1", "disable_ipv6"), 0);
    apply(ReconcileDepth.CHANGES);
    assertThat(inside.routes()).extracting(Route::destination).containsExactly(lan);
  }

  @Test
  void aResyncRestoresAnEndpointsRoutesAndRules() {
    attach(1);
    attach(2);
    routing = ROUTED;
    apply(ReconcileDepth.CHANGES);
    List<Route> routes = inside.routes();
    List<RoutingRule> rules = rules(inside);
    assertThat(routes).hasSize(10);
    assertThat(rules).hasSize(12);
    new RouteReconciler().apply(inside, routes, rules);
    assertThat(inside.routes()).isEmpty();
    assertThat(rules(inside)).isEmpty();
    apply(ReconcileDepth.RESYNC);
    assertThat(inside.routes()).containsExactlyInAnyOrderElementsOf(routes);
    assertThat(rules(inside)).containsExactlyInAnyOrderElementsOf(rules);
  }

  @Test
  void rulesOfAnEndpointThatVanishedBetweenAgentsGoAndForeignOnesStay() {
    attach(1);
    String second = attach(2);
    routing = ROUTED;
    RoutingRule foreign =
        RoutingRule.fromAddress(KernelIds.ENDPOINT_RULE_SUBNET, 99, ROUTER, false);
    inside.change(new KernelChange.PutRule(foreign));
    apply(ReconcileDepth.CHANGES);
    host.change(new KernelChange.DeleteLink(DeviceNames.port(second)));
    ports = ports.without(second);
    routing = PLAIN;
    restart();
    apply(ReconcileDepth.CHANGES);
    assertThat(rules(inside)).containsExactly(foreign);
    assertThat(inside.routes()).isEmpty();
    assertThat(host.routes()).isEmpty();
  }

  @Test
  void anInheritedRouteStaysUntilEveryHostHasReported_INV_NET_4() {
    attach(1);
    routing = ROUTED;
    apply(ReconcileDepth.CHANGES);
    restart();
    settled = Settled.only(List.of());
    routing = new DesiredRouting(GATEWAY, Map.of(), GATEWAY.subnets());
    apply(ReconcileDepth.RESYNC);
    assertThat(inside.routes()).extracting(Route::destination).contains(LAN);
    settled = Settled.ALL;
    apply(ReconcileDepth.CHANGES);
    assertThat(inside.routes()).extracting(Route::destination).doesNotContain(LAN);
  }

  @Test
  void discoveryRoutesSurviveAdvertisementsAndARestart() {
    attach(1);
    new EndpointMtus(host).apply(desired(), ReconcileDepth.DRIFT);
    List<Route> discovery = inside.routes();
    assertThat(discovery)
        .extracting(Route::destination)
        .containsExactlyInAnyOrderElementsOf(EndpointInterface.DISCOVERY_ROUTES);
    routing = new DesiredRouting(null, Map.of(LAN, ROUTER), GATEWAY.subnets());
    apply(ReconcileDepth.CHANGES);
    assertThat(inside.routes()).containsAll(discovery).hasSize(discovery.size() + 1);
    routing = PLAIN;
    apply(ReconcileDepth.CHANGES);
    assertThat(inside.routes()).containsExactlyInAnyOrderElementsOf(discovery);
    restart();
    for (Settled reported : List.of(Settled.only(List.of()), Settled.ALL)) {
      settled = reported;
      apply(ReconcileDepth.RESYNC);
      assertThat(inside.routes()).containsExactlyInAnyOrderElementsOf(discovery);
    }
  }

  @Test
  void aChangedUdpPortLeavesNoRuleBehind() {
    String id = attach(1);
    routing = ROUTED;
    for (int port : List.of(53, 40_000)) {
      preserve(id, port);
      apply(ReconcileDepth.CHANGES);
      assertThat(rules(inside)).extracting(RoutingRule::sourcePort).containsOnly(0, port);
    }
    ports = ports.without(id);
    apply(ReconcileDepth.CHANGES);
    assertThat(rules(inside)).isEmpty();
  }

  @Test
  void aGatewayOpensItsBridgeIsRepairedAndClosesItAgain() {
    apply(ReconcileDepth.CHANGES);
    assertThat(hasIpv6()).isFalse();
    routing = ROUTED;
    apply(ReconcileDepth.CHANGES);
    assertGateway();
    host.ensure(new Sysctl(true, "wfb7", "disable_ipv6"), 1);
    host.ensure(new Sysctl(false, "wfb7", "forwarding"), 0);
    assertThat(host.routes(100)).hasSize(1);
    apply(ReconcileDepth.DRIFT);
    assertGateway();
    host.change(new KernelChange.DeleteLink("wfb7"));
    apply(ReconcileDepth.CHANGES);
    assertGateway();
    routing = PLAIN;
    apply(ReconcileDepth.CHANGES);
    assertThat(hasIpv6()).isFalse();
    assertThat(host.addresses()).isEmpty();
    assertThat(host.routes(100)).isEmpty();
  }

  private void assertGateway() {
    assertThat(host.addresses())
        .extracting(InterfaceAddress::prefix)
        .containsAll(GATEWAY.addresses());
    assertThat(host.routes(100))
        .extracting(Route::destination)
        .containsExactlyInAnyOrderElementsOf(GATEWAY.blocks());
    assertThat(host.sysctl(new Sysctl(false, "wfb7", "forwarding"))).hasValue(1);
  }

  @Test
  void inheritedServicesKeepIpv6AndHairpinUntilTheyAreKnown() {
    String port = DeviceNames.port(attach(1));
    services =
        Optional.of(
            List.of(
                new ServiceNetwork(
                    7, GATEWAY.subnets(), false, Map.of(), Map.of(), List.of(), Optional.empty())));
    host.change(
        new KernelChange.CreateVeth(
            new VethSpec("wfs7", "", 1400, "wfs7p", null, VethSpec.SAME_NAMESPACE)));
    apply(ReconcileDepth.CHANGES);
    restart();
    for (boolean unknown : List.of(true, false)) {
      services = unknown ? Optional.empty() : Optional.of(List.of());
      apply(ReconcileDepth.CHANGES);
      assertThat(hasIpv6()).isEqualTo(unknown);
      assertThat(host.link(port).orElseThrow().port().hairpin()).isEqualTo(unknown);
    }
  }

  void startFirewalld() {
    new TableReconciler(host.nftables(), Table.inet("firewalld"))
        .apply("", table -> table.rule("filter").accept());
  }

  @Test
  void firewalldGetsAReversePathWhileTheNetworkHasIpv6() {
    apply(ReconcileDepth.CHANGES);
    startFirewalld();
    apply(ReconcileDepth.DRIFT);
    assertThat(rules(host)).extracting(RoutingRule::mark).containsExactly(0x7700_0007);
    assertThat(host.routes(0x7700_0007)).extracting(Route::device).containsExactly("wfb7");
    restart();
    routing = DesiredRouting.NONE;
    apply(ReconcileDepth.CHANGES);
    assertThat(rules(host)).isEmpty();
    assertThat(hasIpv6()).isFalse();
  }

  /** Publishes the first endpoint's port 80 as 8080, and as 8081 on localhost only. */
  Table publish(String id) {
    routing = ROUTED;
    published =
        published.with(
            id,
            new RoutedEndpoint(
                7,
                List.of(InetAddress.ofLiteral("10.7.0.1"), InetAddress.ofLiteral("fd07::1")),
                List.of(
                    new PortMapping(PortRange.Protocol.TCP, new HostPort(null, 8080), 80),
                    new PortMapping(
                        PortRange.Protocol.TCP,
                        new HostPort(IpAddress.parse("127.0.0.1"), 8081),
                        80)),
                false,
                List.of(),
                NatFamilies.ALL));
    apply(ReconcileDepth.CHANGES);
    return Table.inet("weft-ports-" + DeviceNames.port(id));
  }

  /** Makes the first endpoint the only client of a gateway that serves Docker. */
  void serveDocker(String id, NatFamilies nat) {
    var gateway =
        new DesiredGateway(
            GATEWAY.endpointId(),
            GATEWAY.mac(),
            GATEWAY.addresses(),
            false,
            List.of(),
            0,
            List.of());
    routing = new DesiredRouting(gateway, Map.of(), GATEWAY.subnets());
    var addresses = List.of(InetAddress.ofLiteral("10.7.0.1"), InetAddress.ofLiteral("fd07::1"));
    published =
        published.with(id, new RoutedEndpoint(7, addresses, List.of(), true, List.of(), nat));
  }

  @Test
  void anEndpointIsUntranslatedOnlyInItsEnginesFamilies() {
    String id = attach(1);
    Table table = Table.inet("weft-access");
    serveDocker(id, new NatFamilies(true, false));
    apply(ReconcileDepth.CHANGES);
    restart();
    apply(ReconcileDepth.RESYNC);
    assertThat(host.nftables().elements(table, set -> set.startsWith("untranslated")))
        .containsExactly(
            SetElement.of("untranslated.v6", InetAddress.ofLiteral("fd07::1").getAddress()));
    serveDocker(id, NatFamilies.ALL);
    apply(ReconcileDepth.CHANGES);
    assertThat(host.nftables().list(table).orElseThrow().sets())
        .containsExactlyInAnyOrder("clients.v4", "clients.v6");
  }

  @Test
  void publishedPortsAreRepairedAndGoWithThePlan() {
    Table table = publish(attach(1));
    var written = host.nftables().list(table).orElseThrow();
    host.resync();
    apply(ReconcileDepth.RESYNC);
    assertThat(repairs).isEmpty();
    host.nftables().commit(table, false, TableEditor::flush);
    host.resync();
    apply(ReconcileDepth.RESYNC);
    assertThat(repairs).singleElement().asString().contains(table.name());
    assertThat(host.nftables().list(table)).contains(written);
    published = PersistentMap.empty();
    apply(ReconcileDepth.CHANGES);
    assertThat(host.nftables().list(table)).isEmpty();
  }

  @Test
  void aStalePlanDoesNotRepublishADetachedEndpoint() {
    String id = attach(1);
    Table table = publish(id);
    publisher.detach(id);
    host.change(new KernelChange.DeleteLink(DeviceNames.port(id)));
    ports = ports.without(id);
    apply(ReconcileDepth.DRIFT);
    assertThat(host.nftables().list(table)).isEmpty();
  }

  @Test
  void portsWithoutStoredMappingsStayUntilTheirEndpointIsDetached() {
    String id = attach(1);
    Table table = publish(id);
    var written = host.nftables().list(table).orElseThrow();
    published = PersistentMap.empty();
    restart();
    apply(ReconcileDepth.RESYNC);
    assertThat(host.nftables().list(table)).contains(written);
    assertThat(host.sysctl(new Sysctl(false, "wfb7", "route_localnet"))).hasValue(1);
    publisher.detach(id);
    assertThat(host.nftables().list(table)).isEmpty();
  }

  @Test
  void aRestartedAgentRaisesAnEndpointsMtuOnlyOnceEveryHostHasReported() {
    managers = new Managers(List.of(new EndpointMtus(host)));
    attach(1);
    mtu = 1450;
    settled = Settled.only(List.of());
    apply(ReconcileDepth.DRIFT);
    assertThat(inside.link("eth1").map(LinkState::mtu)).contains(1400);
    assertThat(inside.routes())
        .extracting(Route::destination)
        .containsAll(EndpointInterface.DISCOVERY_ROUTES);
    settled = Settled.ALL;
    apply(ReconcileDepth.CHANGES);
    assertThat(managers.needsPolling()).isTrue();
    apply(ReconcileDepth.DRIFT);
    assertThat(inside.link("eth1").map(LinkState::mtu)).contains(1450);
    assertThat(managers.needsPolling()).isFalse();
  }

  @Test
  void anMtuThatCannotBeLoweredIsReportedAndLeftToTheResync() {
    managers = new Managers(List.of(new EndpointMtus(host)));
    String id = attach(1);
    apply(ReconcileDepth.DRIFT);
    MacAddress mac = inside.link("eth1").orElseThrow().mac();
    inside.change(new KernelChange.SetMac("eth1", MacAddress.parse("02:00:00:00:99:99")));
    mtu = 1300;
    for (int i = 1; i < Managers.PROMPT_RETRIES; i++) {
      apply(ReconcileDepth.DRIFT);
    }
    assertThat(attempt(ReconcileDepth.DRIFT).get(EndpointMtus.NAME)).asString().contains(id);
    assertThat(managers.needsPolling()).isFalse();
    inside.change(new KernelChange.SetMac("eth1", mac));
    apply(ReconcileDepth.RESYNC);
    assertThat(inside.link("eth1").map(LinkState::mtu)).contains(1300);
  }

  @Test
  void aFilterInsideAnEndpointIsRepairedAndRemoved() {
    String id = attach(1);
    LocalPort port = ports.get(id).port();
    PortFilters filters = new PortFilters(host);
    filters.shut(port.withNetns(insidePath));
    List<PortFilter> closed = List.of(PortFilter.closed(port.withNetns(insidePath)));
    assertThat(filters.apply(closed, true)).isEqualTo(ApplyReport.UNCHANGED);
    PortFilters.remove(inside, port);
    assertThat(filters.apply(closed, true).found()).hasSize(1);
    assertThat(PortFilters.revision(inside, port)).isNotNegative();
    filters.forget(id);
    assertThat(PortFilters.revision(inside, port)).isNegative();
  }
}
