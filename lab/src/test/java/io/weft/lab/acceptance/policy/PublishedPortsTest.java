package io.weft.lab.acceptance.policy;

import static io.weft.lab.acceptance.ServiceRig.ask;
import static io.weft.lab.acceptance.ServiceRig.probe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.collect.PersistentMap;
import io.weft.hostnet.gateway.BridgeSysctls;
import io.weft.hostnet.gateway.GatewayBridges;
import io.weft.hostnet.gateway.HostAccess;
import io.weft.hostnet.gateway.LinuxForwardingState;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.hostnet.service.Listener;
import io.weft.lab.acceptance.ServiceRig;
import io.weft.lab.acceptance.TestBackend;
import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.node.services.Ipv6Proxy;
import io.weft.vxlan.attach.EndpointRoutes;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredRouting;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.PortRange.Protocol;
import io.weft.vxlan.desired.ReturnPaths;
import io.weft.vxlan.desired.RoutedEndpoint;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.driver.DataPlaneConfig;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real gateways, enforcers and balancers of two hosts on a LAN. The backend is on host 2. */
@Tag("netns")
@Tag("ci")
class PublishedPortsTest {
  private static final int PORT = 8000;
  private static final int MAX_FLOWS = 8;
  private static final List<PortRange> TARGETS =
      Stream.of(Protocol.TCP, Protocol.UDP)
          .map(p -> new PortRange(p, TestBackend.PORT, TestBackend.PORT))
          .toList();

  @AutoClose private final PolicyRig rig = new PolicyRig(UnaryOperator.identity());
  private final int vni = rig.network.vni();
  private final Pod backend = rig.attach(rig.two, Map.of());
  private final TestBackend server = new TestBackend("web", backend.netns());
  private final NetworkNamespace lan = rig.newNamespace();
  private final Path client = Path.of(PolicyRig.path(lan));
  private final List<Host> hosts = new ArrayList<>();
  private int maxConnections;

  @BeforeEach
  void connect(@TempDir Path state) {
    PolicyRig.sh(
        lan,
        "sysctl -w net.ipv6.conf.default.accept_dad=0; ip link add lan up type bridge mcast_snooping 0; ip address add 192.0.2.254/24 dev lan; ip address add 2001:db8::254/64 dev lan");
    hosts.add(new Host(rig.one, 1, state));
    hosts.add(new Host(rig.two, 2, state));
    PolicyRig.sh(
        lan, "for n in 1 2; do ip link set h$n master lan up; ping -c1 -w30 2001:db8::$n; done");
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    for (Host host : hosts) {
      host.proxy.close();
      host.forwarding.close();
    }
  }

  @Test
  void backendsSeeTheClientThroughEveryHost() throws IOException {
    publish(true, new HostPort(null, PORT));
    assertPreserved();
    assertSeen(hosts.get(1).netns(), "192.0.2.1", PORT, "192.0.2.2");
    assertSeen(hosts.get(0).netns(), "127.0.0.1", PORT, "10.32.1.1");
    assertSeen(hosts.get(1).netns(), "192.0.2.2", PORT, "10.32.1.2");
    assertThat(rig.two.sh("nft list ruleset")).contains("ether daddr set");

    // The LAN is advertised by host 1.
    backend.sh("ip route add 192.0.2.0/24 via 10.32.1.1");
    assertSeen(client, "192.0.2.2", PORT, "192.0.2.254");
    backend.sh("ip route del 192.0.2.0/24");

    // As under Docker, the default route leaves by another interface.
    backend.sh(
        """
        sysctl -w net.ipv4.conf.all.rp_filter=1
        ip link add eth1 up type veth peer name gw; ip link set gw up
        ip address add 172.18.0.2/16 dev eth1; ip route add default via 172.18.0.1
        ip address add 2001:db8:1::2/64 dev eth1 nodad; ip route add default via 2001:db8:1::1
        """);
    rig.store(
        "{podSelector: {}, policyTypes: [Ingress, Egress], ingress: [{from: [{ipBlock: {cidr: 192.0.2.254/32}}, {ipBlock: {cidr: '2001:db8::/64'}}]}]}");
    publish(true, new HostPort(null, PORT));
    assertPreserved();
    assertThat(probe(hosts.get(1).netns(), "192.0.2.1", PORT)).isEqualTo(ServiceRig.TIMEOUT);

    publish(false);
    assertThat(backend.sh("nft list tables; ip rule; ip -6 rule")).doesNotContain("weft", "7940");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachHostRefusesBeyondItsOwnLimit(boolean preserve) throws Exception {
    maxConnections = 1;
    publish(preserve, new HostPort(null, PORT));
    Path own = hosts.getFirst().netns();
    try (Socket other = ServiceRig.connect(client, "2001:db8::2", PORT)) {
      assertThat(ask(other)).startsWith("web");
      for (Path from : List.of(client, own)) {
        for (String ip : List.of("192.0.2.1", "2001:db8::1")) {
          try (Socket held = connectWhenFree(from, ip)) {
            assertThat(ask(held)).startsWith("web");
            assertThat(
                    List.of(
                        ask(client, "192.0.2.1", PORT),
                        ask(client, "2001:db8::1", PORT),
                        ask(client, "192.0.2.2", PORT),
                        ask(own, "127.0.0.1", PORT),
                        ask(own, "2001:db8::1", PORT)))
                .containsOnly("ConnectException");
          }
        }
      }
    }
  }

  @Test
  void withoutTheSocketMatchAProgramThatWasFoundKeepsItsPort() throws Exception {
    assertThat(lan.call(LinuxNftables::supportsSocketMatch)).isTrue();
    HostPort port = new HostPort(null, TestBackend.PORT);
    rig.one.socketMatch = false;
    rig.one.listeners = List.of(new Listener(Protocol.TCP, port));
    try (var _ = new TestBackend("program", hosts.getFirst().netns())) {
      publish(false, port);
      assertThat(rig.one.sh("nft list table inet weft-services")).doesNotContain("socket");
      assertThat(ask(client, "192.0.2.1", port.port())).startsWith("program");
      rig.one.listeners = List.of();
      publish(false, port);
      assertThat(ask(client, "192.0.2.1", port.port())).startsWith("web");
    }
  }

  private static Socket connectWhenFree(Path from, String ip) throws Exception {
    for (int attempt = 0; attempt < 1_000; attempt++) {
      try {
        return ServiceRig.connect(from, ip, PORT);
      } catch (ConnectException _) {
        Thread.sleep(20);
      }
    }
    throw new AssertionError("the last connection never freed its place");
  }

  @Test
  void aFullBackendResetsTheProxysClients() throws IOException {
    maxConnections = 1;
    proxy("::/0");
    try (Socket held = ServiceRig.connect(client, "2001:db8::1", PORT)) {
      assertThat(ask(held)).startsWith("web");
      assertThat(ask(client, "2001:db8::1", PORT)).isEqualTo("SocketException");
    }
  }

  @Test
  void aBoundPortIsOpenOnlyOnItsAddress() throws IOException {
    publish(
        false,
        new HostPort(IpAddress.parse("127.0.0.1"), 1),
        new HostPort(IpAddress.parse("192.0.2.2"), 2),
        new HostPort(IpAddress.parse("::"), 3));
    assertSeen(hosts.get(0).netns(), "127.0.0.1", 1, "10.32.1.1");
    assertSeen(client, "192.0.2.2", 2, "10.32.1.2");
    assertSeen(client, "2001:db8::1", 3, "fd00::1:1");
    assertSeen(hosts.get(0).netns(), "2001:db8::1", 3, "fd00::1:1");
    for (int port = 1; port <= 3; port++) {
      assertThat(ask(client, "192.0.2.1", port)).isEqualTo("ConnectException");
    }
    backend.sh("ip route add default via 10.32.1.2");
    assertSeen(backend.netns(), "192.0.2.2", 2, "10.32.1.2");

    PolicyRig.sh(
        lan,
        "ip address flush dev lo; sysctl -w net.ipv4.conf.lan.route_localnet=1; ip route add 127.0.0.1 via 192.0.2.1");
    assertThat(probe(client, "127.0.0.1", 1)).isEqualTo(ServiceRig.TIMEOUT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void policyAdmitsAPodsHostButNotTheClientsThatItMasquerades(boolean inEndpoints)
      throws IOException {
    if (inEndpoints) {
      rig.two.enforcer = new PolicyEnforcer(rig.two.kernel, () -> KernelSupport.NONE);
    }
    rig.workload = new LocalWorkload(LocalWorkload.Kind.POD, List.of(), false);
    hosts.forEach(host -> host.gateway = host.gateway(true));
    Path own = hosts.get(1).netns();
    // A bridged connection keeps its TTL, which any process may choose.
    backend.sh("ip route add default via 10.32.1.2 hoplimit 255");
    publish(false, new HostPort(null, PORT));
    assertSeen(backend.netns(), "192.0.2.2", PORT, "10.32.1.2");
    assertSeen(client, "2001:db8::2", PORT, "fd00::1:2");

    rig.store("{podSelector: {}}");
    publish(false, new HostPort(null, PORT));
    assertThat(rig.two.enforcer.hostSide()).isNotEqualTo(inEndpoints);
    assertSeen(own, "10.32.0.1", TestBackend.PORT, "10.32.1.2");
    assertSeen(own, "fd00::1", TestBackend.PORT, "fd00::1:2");
    assertThat(probe(hosts.get(0).netns(), "10.32.0.1", TestBackend.PORT))
        .isEqualTo(ServiceRig.TIMEOUT);
    assertThat(probe(client, "2001:db8::2", PORT)).isEqualTo(ServiceRig.TIMEOUT);
    if (inEndpoints) {
      assertThat(probe(backend.netns(), "192.0.2.2", PORT)).isEqualTo(ServiceRig.TIMEOUT);
    }

    rig.store();
    publish(false);
    assertThat(rig.two.sh("nft list tables")).doesNotContain("weft-ttl");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ingressPolicyAppliesToAHostThatCallsADockerContainerBack(boolean inEndpoints)
      throws IOException {
    if (inEndpoints) {
      rig.two.enforcer = new PolicyEnforcer(rig.two.kernel, () -> KernelSupport.NONE);
    }
    Host own = hosts.get(1);
    var routed =
        new RoutedEndpoint(
            vni, backend.record().ips(), List.of(), true, List.of(), NatFamilies.ALL);
    own.clients = own.clients.with(backend.record().id(), routed);
    publish(false);
    assertSeen(own.netns(), "10.32.0.1", TestBackend.PORT, "10.32.1.2");
    assertSeen(own.netns(), "fd00::1", TestBackend.PORT, "fd00::1:2");

    rig.store("{podSelector: {}}");
    publish(false);
    assertThat(rig.two.enforcer.hostSide()).isNotEqualTo(inEndpoints);
    for (String address : List.of("10.32.0.1", "fd00::1")) {
      assertThat(probe(own.netns(), address, TestBackend.PORT)).isEqualTo(ServiceRig.TIMEOUT);
    }
  }

  @Test
  void aNeighbourCannotPoseAsTheHost() {
    Pod neighbour = rig.attach(rig.two, Map.of());
    rig.two.enforcer = new PolicyEnforcer(rig.two.kernel, () -> KernelSupport.NONE);
    rig.store("{podSelector: {}}");
    publish(false);
    backend.sh(
        """
        nft 'table ip seen { chain pre { type filter hook prerouting priority -500; }; }'
        nft add rule ip seen pre ip saddr 10.32.1.2 icmp type echo-request counter
        """);

    neighbour.sh(
        """
        nft flush ruleset; sysctl -w net.ipv4.conf.all.arp_announce=2
        ip link set lo up; ip address add 10.32.1.2/32 dev lo
        ping -c1 -W1 -t 255 -I 10.32.1.2 10.32.0.1 || true
        """);

    assertThat(backend.sh("nft list table ip seen")).contains("packets 1 ");
    assertThat(backend.sh("nstat -asz IcmpInEchos")).containsPattern("IcmpInEchos +0 ");
  }

  @Test
  void aStockRejectRuleDoesNotBlockForwarding() throws IOException {
    rig.two.sh(
        """
        iptables -A FORWARD -s 192.0.2.1 -j REJECT
        iptables -A FORWARD -j REJECT --reject-with icmp-host-prohibited
        ip6tables -A FORWARD -j REJECT --reject-with icmp6-adm-prohibited
        """);
    // Where version 0.3.0 left it.
    rig.two.sh("iptables -A FORWARD -i wfb+ -m comment --comment weft-routed-out -j ACCEPT");
    publish(false, new HostPort(null, PORT));
    assertSeen(client, "192.0.2.2", PORT, "10.32.1.2");
    assertSeen(client, "2001:db8::2", PORT, "fd00::1:2");
    assertThat(ask(hosts.get(0).netns(), "192.0.2.2", PORT)).isEqualTo("ConnectException");
    assertThat(rig.two.sh("iptables -S FORWARD")).containsOnlyOnce("weft-routed-out");
  }

  @Test
  void ipv6ClientsReachIpv4BackendsIfPolicyAllowsThem() throws IOException {
    Host one = hosts.getFirst();
    // A second address, and one that stays tentative.
    rig.one.sh(
        """
        ip address add 2001:db8::11/64 dev eth0 nodad
        ip link add idle type veth; ip address add 2001:db8:9::1/64 dev idle
        """);
    proxy("::/0");
    try (var later = rig.one.namespace.call(() -> new ServerSocket(PORT));
        var _ = rig.one.namespace.call(() -> new DatagramSocket(PORT))) {
      proxy("::/0");
      later.setSoTimeout(15_000);
      try (Socket near = ServiceRig.connect(client, "2001:db8::1", PORT);
          Socket far = later.accept()) {
        assertThat(far.getPort()).isEqualTo(near.getLocalPort());
      }
      assertThat(one.proxyFailures.getFirst().text()).contains("service 'web' cannot listen on [");
    }
    proxy("::/0");
    assertThat(one.proxyFailures).isEmpty();
    assertSeen(client, "2001:db8::1", PORT, "10.32.1.1");
    assertSeen(client, "2001:db8::11", PORT, "10.32.1.1");
    assertSeen(client, "2001:db8::2", PORT, "10.32.1.2");
    assertSeen(one.netns(), "::1", PORT, "10.32.1.1");

    Path denied = hosts.get(1).netns();
    try (Socket allowed = ServiceRig.connect(client, "2001:db8::1", PORT);
        Socket revoked = ServiceRig.connect(denied, "2001:db8::1", PORT);
        DatagramSocket flow = ServiceRig.flow(denied, "2001:db8::1", PORT)) {
      assertThat(List.of(ask(allowed), ask(revoked), ask(flow))).containsOnly("web 10.32.1.1");
      proxy("2001:db8::254/128");
      assertThatThrownBy(() -> ask(revoked)).hasMessageContaining("reset");
      assertThat(probe(flow)).isEqualTo(ServiceRig.TIMEOUT);
      assertThat(ask(denied, "2001:db8::1", PORT)).isEqualTo("ConnectException");
      assertThat(ask(one.netns(), "::1", PORT)).isEqualTo("ConnectException");
      assertThat(ask(allowed)).startsWith("web");

      publish(false);
      assertThatThrownBy(() -> ask(allowed)).hasMessageContaining("reset");
    }
  }

  @Test
  void aUdpFlowMovesToTheNextAgentsProxy() throws IOException {
    Host one = hosts.getFirst();
    proxy("::/0");
    try (DatagramSocket flow = ServiceRig.flow(client, "2001:db8::1", PORT)) {
      assertThat(ask(flow)).startsWith("web");
      one.proxy.close();
      assertThat(ask(client, "2001:db8::1", PORT)).isEqualTo("ConnectException");
      one.proxy = new Ipv6Proxy(one.node.kernel, MAX_FLOWS);
      proxy("::/0");
      // A dump waits for the purge.
      one.node.namespace.run(() -> one.node.kernel.conntrack().dump(Conntrack.Filter.ALL).close());
      assertThat(ask(flow)).startsWith("web");
    }
  }

  @Test
  void theProxyDeliversAllOfAHalfClosedStream() throws Exception {
    server.close();
    proxy("::/0");
    byte[] data = new byte[16 << 20];
    new Random(1).nextBytes(data);
    try (var listener = backend.namespace().call(() -> new ServerSocket(TestBackend.PORT));
        Socket near = ServiceRig.connect(client, "2001:db8::2", PORT)) {
      listener.setSoTimeout(near.getSoTimeout());
      try (Socket far = listener.accept()) {
        far.setSoTimeout(near.getSoTimeout());
        assertTransfers(data, near, far);
        assertTransfers(data, far, near);
      }
    }
  }

  @Test
  void aFullProxyResetsNewConnectionsAndEvictsOldFlows() throws IOException {
    proxy("::/0");
    assertThat(hosts.getFirst().proxy.guard()).as("an idle proxy asks for a pass").isFalse();
    List<Socket> open = new ArrayList<>();
    for (int i = 0; i < MAX_FLOWS; i++) {
      open.add(ServiceRig.connect(client, "2001:db8::1", PORT));
      assertThat(ask(open.getLast())).startsWith("web");
    }
    assertThatThrownBy(
            () -> {
              try (Socket extra = ServiceRig.connect(client, "2001:db8::1", PORT)) {
                var _ = ask(extra);
              }
            })
        .hasMessageContaining("reset");
    for (int i = 0; i < 2 * MAX_FLOWS; i++) {
      try (DatagramSocket flow = ServiceRig.flow(client, "2001:db8::1", PORT)) {
        assertThat(ask(flow)).startsWith("web");
      }
    }
    assertThat(rig.one.sh("ss -Hun dst 10.32.9.9").lines()).hasSize(MAX_FLOWS);
    assertThat(hosts.getFirst().proxy.guard()).as("a full proxy asks for a pass").isTrue();
    proxy("::/0");
    assertThat(hosts.getFirst().proxyFailures.getFirst().text()).contains("too many connections");

    for (Socket socket : open) {
      try (socket) {
        socket.shutdownOutput();
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
    assertSeen(client, "2001:db8::1", PORT, "10.32.1.1");
    proxy("::/0");
    assertThat(hosts.getFirst().proxyFailures).isEmpty();
  }

  private static void assertTransfers(byte[] data, Socket from, Socket to) throws Exception {
    FutureTask<byte[]> received = new FutureTask<>(to.getInputStream()::readAllBytes);
    Thread.startVirtualThread(received);
    from.getOutputStream().write(data);
    from.shutdownOutput();
    assertThat(Arrays.mismatch(received.get(), data)).isEqualTo(-1);
  }

  /** Publishes an IPv4-only service to these IPv6 clients. */
  private void proxy(String clients) {
    List<Frontend> frontends =
        TARGETS.stream()
            .map(target ->
                new Frontend(
                    "web",
                    target.protocol(),
                    new IpPort(InetAddress.ofLiteral("10.32.9.9"), 80),
                    List.of(),
                    List.of(new HostPort(null, PORT)),
                    false,
                    List.of(List.of(new IpBlock(IpPrefix.parse(clients), List.of()))),
                    Frontend.Algorithm.SOURCE_HASH,
                    List.of(new IpPort(backend.ip(false), TestBackend.PORT)),
                    Frontend.CatchUp.NONE,
                    false,
                    Frontend.Split.NONE,
                    limit(target, false)))
            .toList();
    hosts.forEach(host -> host.node.namespace.run(() -> host.apply(frontends, false)));
  }

  private Frontend.Limit limit(PortRange target, boolean ipv6) {
    return maxConnections == 0 || target.protocol() != Protocol.TCP
        ? Frontend.Limit.NONE
        : new Frontend.Limit(
            maxConnections,
            Map.of(new IpPort(backend.ip(ipv6), TestBackend.PORT), backend.record().id()));
  }

  private void assertPreserved() throws IOException {
    for (String prefix : List.of("192.0.2.", "2001:db8::")) {
      for (Host host : hosts) {
        assertSeen(client, prefix + host.number, PORT, prefix + 254);
      }
    }
  }

  private static void assertSeen(Path from, String ip, int port, String seen) throws IOException {
    assertThat(ask(from, ip, port)).as("TCP to %s", ip).isEqualTo("web " + seen);
    try (DatagramSocket flow = ServiceRig.flow(from, ip, port)) {
      assertThat(ask(flow)).as("UDP to %s", ip).isEqualTo("web " + seen);
    }
  }

  private void publish(boolean preserve, HostPort... ports) {
    List<Frontend> frontends = new ArrayList<>();
    for (boolean ipv6 : List.of(false, true)) {
      for (PortRange target : TARGETS) {
        frontends.add(
            new Frontend(
                "web",
                target.protocol(),
                new IpPort(InetAddress.ofLiteral(ipv6 ? "fd00::99" : "10.32.9.9"), 80),
                Stream.of(ports).filter(port -> port.hasFamily(ipv6)).toList(),
                List.of(),
                preserve,
                List.of(),
                Frontend.Algorithm.ROUND_ROBIN,
                List.of(new IpPort(backend.ip(ipv6), TestBackend.PORT)),
                Frontend.CatchUp.NONE,
                false,
                Frontend.Split.NONE,
                limit(target, ipv6)));
      }
    }
    for (Host host : hosts) {
      host.node.namespace.run(
          () -> host.apply(frontends, preserve && host.node.equals(backend.node())));
    }
  }

  private final class Host {
    final PolicyRig.Node node;
    final int number;
    DesiredGateway gateway;
    final LinuxForwardingState forwarding;
    final Managers gateways;
    final EndpointRoutes routes;
    Ipv6Proxy proxy;
    List<ApplyFailure> proxyFailures = List.of();
    PersistentMap<String, RoutedEndpoint> clients = PersistentMap.empty();

    Host(PolicyRig.Node node, int number, Path state) {
      this.node = node;
      this.number = number;
      node.sh(
          """
          sysctl -w net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.accept_dad=0
          ip link set lo up; ip link add eth0 index 5%1$d up type veth peer name h%1$d netns %2$s
          ip address add 192.0.2.%1$d/24 dev eth0; ip address add 2001:db8::%1$d/64 dev eth0
          """
              .formatted(number, client));
      gateway = gateway(false);
      forwarding = new LinuxForwardingState(state.resolve("forwarding" + number));
      var access = new HostAccess(node.kernel, DataPlaneConfig.DEFAULT_VXLAN_PORT, forwarding);
      gateways =
          new Managers(
              List.of(
                  access,
                  new BridgeSysctls(node.kernel, access),
                  new GatewayBridges(node.kernel, access)));
      proxy = new Ipv6Proxy(node.kernel, MAX_FLOWS);
      routes = new EndpointRoutes(node.kernel);
    }

    DesiredGateway gateway(boolean defaultRoute) {
      return new DesiredGateway(
          "gateway0000",
          new MacAddress(0x0200_0000_0100L + number),
          List.of(
              IpPrefix.parse("10.32.1." + number + "/16"),
              IpPrefix.parse("fd00::1:" + number + "/64")),
          defaultRoute,
          List.of(),
          0,
          List.of());
    }

    Path netns() {
      return Path.of(PolicyRig.path(node.namespace));
    }

    void apply(List<Frontend> frontends, boolean preserve) {
      List<DesiredNetwork> networks =
          List.of(
              new DesiredNetwork(
                  vni,
                  1_500,
                  PersistentMap.empty(),
                  PersistentMap.empty(),
                  PersistentMap.empty(AddressOrder.BY_OCTETS),
                  List.of(),
                  false,
                  new DesiredRouting(gateway, Map.of(), gateway.subnets())));
      DesiredState desired =
          new DesiredState(InetAddress.getLoopbackAddress(), networks, List.of())
              .withPublished(clients)
              .withServices(Optional.of(List.of(services(frontends, preserve))));
      assertThat(gateways.apply(desired, ReconcileDepth.DRIFT).failures()).isEmpty();
      node.hairpin();
      node.services = desired.services().orElseThrow();
      DesiredPolicy policy = policy(preserve);
      node.apply(policy, true);
      proxyFailures = proxy.apply(desired, ReconcileDepth.DRIFT).failures();
      assertThat(routes.apply(desired.withPolicy(policy), ReconcileDepth.CHANGES).failures())
          .isEmpty();
    }

    private ServiceNetwork services(List<Frontend> frontends, boolean preserve) {
      MacAddress mac = backend.record().mac();
      DesiredGateway remote = hosts.getFirst().gateway;
      ReturnPaths paths =
          new ReturnPaths(
              Map.of(mac, TARGETS),
              gateway.mac(),
              Map.of(remote.addresses().getFirst().address(), remote.mac()),
              List.of());
      return new ServiceNetwork(
          vni,
          gateway.subnets(),
          true,
          node.equals(backend.node())
              ? Map.of(backend.ip(false), DeviceNames.port(backend.record().id()))
              : Map.of(),
          Map.of(backend.ip(false), mac, backend.ip(true), mac),
          frontends,
          preserve ? Optional.of(paths) : Optional.empty());
    }

    private DesiredPolicy policy(boolean preserve) {
      DesiredPolicy planned = node.plan(rig.pods);
      FilterNetwork n = planned.networks().getFirst();
      FilterNetwork routed =
          new FilterNetwork(
              vni,
              true,
              n.policies(),
              n.ports(),
              n.addresses(),
              gateway.addresses(),
              preserve ? n.preserved().with(backend.record().id(), TARGETS) : n.preserved(),
              n.catalog(),
              n.subnets());
      return new DesiredPolicy(planned.revision(), List.of(routed), planned.anyEgress());
    }
  }
}
