package io.weft.hostnet.gateway;

import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.TableHolder;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.kernel.CachedKernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.kernel.PathRoutes;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RoutingRule;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class LinuxHostNetworkingTest extends HostNetworkingContract {
  /** The notification groups of IPv4 and IPv6 routes and rules. */
  private static final int ROUTING = 0x40 | 0x80 | 0x400 | 1 << 18;

  private static final int NEW_ROUTE = 24;
  private static final int NEW_RULE = 32;
  private static final int DELETED_RULE = 33;

  private final NetworkNamespace outer = Namespaces.create();
  private final NetworkNamespace inner = Namespaces.create();

  @BeforeEach
  void open() throws Exception {
    sh(outer, "echo 0 > /proc/sys/net/ipv4/ip_forward");
    host = outer.call(CachedKernel::open);
    inside = LinuxKernel.open(inner);
    insideFd = inner.fd();
    insidePath = Namespaces.path(inner).toString();
    restart();
  }

  @AfterEach
  void close() {
    host.close();
    inside.close();
    outer.close();
    inner.close();
  }

  /** The types of the notifications, except for the kernel's own routes, which come late. */
  private static List<Integer> changes(NetworkNamespace namespace, Runnable work) {
    try (var socket =
        namespace.call(() -> new NetlinkSubscription(Netlink.PROTOCOL_ROUTE, ROUTING))) {
      work.run();
      return socket.take().stream()
          .filter(m ->
              m.payload().get(5) != Route.PROTECTED
                  || Byte.toUnsignedInt(m.payload().get(4)) < Route.MAIN_TABLE)
          .map(NetlinkMessage::type)
          .toList();
    }
  }

  @Test
  void aRestartChangesNoRouteOrRule_INV_NET_3() throws Exception {
    preserve(attach(1), 53);
    attach(2);
    routing = ROUTED;
    startFirewalld();
    sh(
        outer,
        "ip link add wfh7 up type veth peer name far; ip link set far up; ip a add 10.7.0.8/16 dev wfh7");
    apply(ReconcileDepth.CHANGES);
    assertThat(sh(outer, "ip route")).containsPattern("10.7.128.0/17 dev wfb7 .* src 10.7.0.8");
    for (NetworkNamespace namespace : List.of(outer, inner)) {
      restart();
      assertThat(changes(namespace, () -> apply(ReconcileDepth.RESYNC))).isEmpty();
    }
  }

  @Test
  void forwardingThatAnotherProgramTurnsOffIsRestored() throws Exception {
    routing = ROUTED;
    apply(ReconcileDepth.CHANGES);
    apply(ReconcileDepth.DRIFT);
    sh(outer, "echo 0 > /proc/sys/net/ipv4/conf/wfb7/forwarding");
    apply(ReconcileDepth.DRIFT);
    assertThat(sh(outer, "cat /proc/sys/net/ipv4/conf/wfb7/forwarding")).startsWith("1");
  }

  @Test
  void theGuardRestoresABridgesSysctlsWithoutAPass() throws Exception {
    apply(ReconcileDepth.CHANGES);
    sh(outer, "echo 0 > /proc/sys/net/ipv4/conf/wfb7/arp_filter");
    assertThat(managers.guard()).isFalse();
    assertThat(sh(outer, "cat /proc/sys/net/ipv4/conf/wfb7/arp_filter")).startsWith("1");
  }

  @Test
  void anyPassLiftsTheUplinkGuardOnceAnotherProgramEnablesForwarding() throws Exception {
    sh(outer, "ip link add lan up type veth peer name far; ip a add 198.51.100.1/24 dev lan");
    String rules = "nft list chain inet weft-access forward";
    String guard = "iif \"lan\" meta nfproto ipv4 .*drop";
    routing = ROUTED;
    apply(ReconcileDepth.CHANGES);
    assertThat(sh(outer, rules)).containsPattern(guard);
    sh(outer, "echo 1 > /proc/sys/net/ipv4/ip_forward");
    apply(ReconcileDepth.CHANGES);
    assertThat(sh(outer, rules)).doesNotContainPattern(guard);
    assertThat(sh(outer, "cat /proc/sys/net/ipv4/conf/lan/forwarding")).startsWith("1");
  }

  /** 0.1.0 left no rules, as on eth2. 0.2.0 left them without a protocol, as on eth1. */
  @Test
  void aTwiceAttachedNamespaceOfEitherReleaseIsAdoptedWithoutAGap() throws Exception {
    attach(1);
    attach(2);
    sh(
        inner,
        "t=%d; ip route add 10.7.0.0/16 dev eth1 table $t proto 187; ip rule add from 10.7.0.1 lookup $t priority 7939"
            .formatted(794_000_000 + inside.link("eth1").orElseThrow().index()));
    assertThat(changes(inner, () -> apply(ReconcileDepth.CHANGES)))
        .containsExactly(
            NEW_ROUTE, NEW_ROUTE, NEW_ROUTE, NEW_RULE, NEW_RULE, NEW_RULE, NEW_RULE, DELETED_RULE);
    assertThat(rules(inside)).extracting(RoutingRule::protocol).containsOnly(Route.PROTECTED);
    for (int n : List.of(1, 2)) {
      assertThat(sh(inner, "ip route get 10.7.0.77 from 10.7.0." + n)).contains("dev eth" + n);
    }
  }

  @Test
  void pathRoutesOfTheLastReleaseAreAdoptedAndFollowTheUnderlay() throws Exception {
    sh(
        outer,
"""
ip link add one index 50 up type veth peer name two index 51; ip link set two up
ip route add default dev one table 7943 metric 7943 proto 0 scope global
ip rule add to 198.51.100.9 ipproto 17 dport 7943 lookup 7943 priority 7943
""");
    PathRoutes paths = new PathRoutes(host, ROUTER, 7943);
    Runnable move = () -> paths.apply(Set.of(InetAddress.ofLiteral("198.51.100.9")), 51);
    assertThat(changes(outer, move)).containsExactly(NEW_ROUTE, NEW_RULE, DELETED_RULE);
    assertThat(changes(outer, move)).isEmpty();
    assertThat(sh(outer, "ip route get 198.51.100.9 ipproto 17 dport 7943")).contains("dev two");
    paths.remove();
    assertThat(sh(outer, "ip rule; ip route show table all")).doesNotContain("7943");
  }

  @Test
  void publishedPortsAcceptConnectionsAgainAfterAFirewallFlush() throws Exception {
    sh(outer, "ip link set lo up");
    publish(attach(1));
    try (var _ = inner.call(() -> new ServerSocket(80))) {
      assertThat(connects("127.0.0.1", 8080)).isTrue();
      sh(outer, "nft flush ruleset; echo 0 > /proc/sys/net/ipv4/conf/wfb7/route_localnet");
      assertThat(connects("127.0.0.1", 8080)).isFalse();
      apply(ReconcileDepth.DRIFT);
      assertThat(connects("127.0.0.1", 8081)).isTrue();
      assertThat(connects("10.7.0.9", 8080)).isTrue();
      assertThat(connects("fd07::9", 8080)).isTrue();
      assertThat(connects("10.7.0.9", 8081)).isFalse();
    }
  }

  @Test
  void theHostsEndOfADefaultRouteIsRepaired() throws Exception {
    sh(outer, "echo 1 > /proc/sys/net/ipv6/conf/all/forwarding");
    String id = attach(1);
    apply(ReconcileDepth.CHANGES);
    outer.run(() -> access.addDefaultRoute(id, Namespaces.path(inner), 1400, true));
    assertRepaired("wfg" + id);
    sh(inner, "ip address flush dev weftgw");
    sh(outer, "ip address flush dev wfg" + id);
    assertThat(attempt(ReconcileDepth.DRIFT).get(HostInterfaces.NAME)).asString().contains(id);
  }

  @Test
  void anExposedInterfaceIsRepaired() throws Exception {
    attach(1);
    inside.moveToNamespace("eth1", outer.fd());
    sh(outer, "ip link set eth1 name wfh7 addrgenmode none; ip link set wfh7 up");
    sh(outer, "ip a add 10.7.0.1/16 dev wfh7; ip a add fd07::1/64 dev wfh7 nodad");
    assertRepaired("wfh7");
  }

  /** Connections through the gateway, from an endpoint to a site behind the host's uplink. */
  @Nested
  class Routed {
    private static final List<String> SITE = List.of("198.51.100.9", "2001:db8::9");
    private static final List<String> UPLINK = List.of("198.51.100.1", "2001:db8::1");
    private static final List<String> SECOND = List.of("198.51.100.2", "2001:db8::2");
    private static final List<String> ENDPOINT = List.of("10.7.0.1", "fd07::1");

    private final NetworkNamespace site = Namespaces.create();
    private final LinuxForwardingState iptables;
    private String id;

    Routed(@TempDir Path directory) {
      iptables = new LinuxForwardingState(directory.resolve("forwarding"));
    }

    @BeforeEach
    void connectSite() throws Exception {
      forwarding = iptables;
      restart();
      sh(
          outer,
          """
          echo 1 >/proc/sys/net/ipv6/conf/all/forwarding; ip link set lo up
          echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad
          ip link add lan up type veth peer name eth0 netns /proc/%d/fd/%d
          ip a add 198.51.100.1/24 dev lan; ip a add 198.51.100.2/24 dev lan
          ip a add 2001:db8::1/64 dev lan; ip a add 2001:db8::2/64 dev lan preferred_lft 0
          """
              .formatted(ProcessHandle.current().pid(), site.fd()));
      sh(
          site,
          """
          ip link set eth0 up; ip a add 198.51.100.9/24 dev eth0; ip a add 2001:db8::9/64 dev eth0 nodad
          ip route add default via 198.51.100.1; ip route add default via 2001:db8::1
          """);
      id = attach(1);
    }

    @AfterEach
    void closeSite() {
      iptables.close();
      site.close();
    }

    /** Gives the endpoint its default routes, as one of the runtimes does. */
    private void route(String runtime) throws Exception {
      if (runtime.equals("attach")) {
        pass();
        outer.run(() -> access.addDefaultRoute(id, Namespaces.path(inner), 1400, true));
        return;
      }
      routing = ROUTED;
      if (runtime.equals("docker")) {
        serveDocker(id, NatFamilies.ALL);
      }
      pass();
      sh(inner, "ip route add default via 10.7.0.9; ip route add default via fd07::9");
    }

    private void pass() {
      outer.run(() -> apply(ReconcileDepth.DRIFT));
    }

    /** Runs a command for each IP version, with its name in {@code $ip} and its values. */
    private void forBoth(String command) throws Exception {
      sh(outer, "ip=ip site=198.51.100.9 second=198.51.100.2; " + command);
      sh(outer, "ip=ip6 site=2001:db8::9 second=2001:db8::2; " + command);
      pass();
    }

    private List<String> seenBySite() throws Exception {
      return List.of(seen(inner, null, site, SITE.get(0)), seen(inner, null, site, SITE.get(1)));
    }

    /** The source address that a server sees, or "none" if no connection arrives. */
    private static String seen(
        NetworkNamespace client, String source, NetworkNamespace server, String target)
        throws IOException {
      try (ServerSocket listener = server.call(() -> new ServerSocket(0));
          Socket socket = client.call(() -> SocketChannel.open().socket())) {
        socket.bind(source == null ? null : new InetSocketAddress(source, 0));
        socket.connect(new InetSocketAddress(target, listener.getLocalPort()), 4_000);
        try (Socket accepted = listener.accept()) {
          return IpAddress.of(accepted.getInetAddress()).toString();
        }
      } catch (SocketTimeoutException _) {
        return "none";
      }
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "attach"})
    void natAndIsolationSurviveAFlushWithoutAnAgent(String runtime) throws Exception {
      try {
        startAgent();
        outer.run(holder::resume);
        route(runtime);
        host.close();
        sh(outer, "nft flush ruleset; iptables -F; echo 1 >/proc/sys/net/ipv4/ip_forward");
        assertThat(seenBySite()).isEqualTo(UPLINK);
        if (runtime.equals("docker")) {
          assertThat(seen(site, null, inner, ENDPOINT.getFirst())).isEqualTo("none");
        }

        startAgent();
        outer.run(() -> access.restorer().apply(desired(), ReconcileDepth.DRIFT));
        outer.run(holder::stopPrevious);
        assertThat(sh(outer, "nft list tables")).doesNotContain("-owned");
        assertThat(seenBySite()).as("between the two owned copies").isEqualTo(UPLINK);
        outer.run(holder::resume);
        sh(outer, "nft flush ruleset");
        assertThat(seenBySite()).isEqualTo(UPLINK);

        routing = PLAIN;
        sh(outer, "ip link del wfg%s || true".formatted(id));
        pass();
        assertThat(sh(outer, "nft list tables")).doesNotContain("weft");
      } finally {
        outer.run(TableHolder::stopAll);
      }
    }

    private void startAgent() {
      host.close();
      host = outer.call(CachedKernel::open);
      holder = new TableHolder((LinuxNftables) host.nftables());
      restart();
    }

    @ParameterizedTest
    @CsvSource({"docker,nft", "docker,legacy", "cni,nft", "cni,legacy"})
    void theOperatorsIptablesRulesBeatTheMasquerade(String runtime, String backend)
        throws Exception {
      String nat = "${ip}tables-" + backend + " -w -t nat ";
      forBoth(nat + "-A POSTROUTING -d $site -j SNAT --to-source $second");
      route(runtime);
      assertThat(seenBySite()).isEqualTo(SECOND);
      assertThat(sh(outer, "ip=ip; " + nat + "-S")).doesNotContain("weft");
      for (String rule :
          List.of("-I POSTROUTING -d $site -j RETURN", "-A POSTROUTING -o lan -j ACCEPT")) {
        forBoth(nat + "-F POSTROUTING");
        assertThat(seenBySite()).isEqualTo(UPLINK);
        forBoth(nat + "-A POSTROUTING -o vpn -j ACCEPT");
        assertThat(seenBySite()).isEqualTo(UPLINK);
        forBoth(nat + rule);
        assertThat(seenBySite()).as(rule).isEqualTo(ENDPOINT);
      }
      forBoth(nat + "-F POSTROUTING; " + nat + "-N lans; " + nat + "-A POSTROUTING -j lans");
      forBoth(nat + "-A lans -d $site -j ACCEPT");
      assertThat(seenBySite()).isEqualTo(ENDPOINT);
      // An unconditional last rule is no exemption.
      forBoth(nat + "-F; " + nat + "-A POSTROUTING -j ACCEPT");
      forBoth(nat + "-I POSTROUTING -o vpn -j ACCEPT");
      assertThat(seenBySite()).isEqualTo(UPLINK);

      routing = PLAIN;
      pass();
      assertThat(sh(outer, "for ip in ip ip6; do " + nat + "-S; done")).doesNotContain("weft");
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "cni", "attach"})
    void theOperatorsNftablesRulesBeatTheMasquerade(String runtime) throws Exception {
      sh(outer, "nft 'table inet own { chain out { type nat hook postrouting priority 110; }; }'");
      // iptables cannot list this chain.
      sh(
          outer,
          "nft 'table ip nat { chain POSTROUTING { type nat hook postrouting priority 100; fib daddr type anycast masquerade; }; }'");
      route(runtime);
      assertThat(seenBySite()).isEqualTo(UPLINK);
      forBoth("nft add rule inet own out $ip daddr $site snat $ip to $second");
      assertThat(seenBySite()).isEqualTo(SECOND);
      if (!runtime.equals("attach")) { // whose addresses are valid only on this host
        forBoth("nft insert rule inet own out $ip daddr $site snat $ip to $ip saddr");
        assertThat(seenBySite()).isEqualTo(ENDPOINT);
      }
    }

    @Test
    void onlyTheOperatorForwardsAndTranslatesForAnEngineWithoutIptables() throws Exception {
      route("docker");
      forBoth("${ip}tables -P FORWARD DROP");
      serveDocker(id, new NatFamilies(false, true));
      pass();
      assertThat(seenBySite()).containsExactly("none", UPLINK.get(1));
      serveDocker(id, new NatFamilies(false, false));
      forBoth("${ip}tables -A FORWARD -i wfb+ -j ACCEPT");
      assertThat(seenBySite()).isEqualTo(ENDPOINT);
      forBoth("${ip}tables -t nat -A POSTROUTING -o lan -j MASQUERADE");
      assertThat(seenBySite()).isEqualTo(UPLINK);
    }

    @Test
    void theHostCallsBackOnlyTheGatewaysClientsAndKeepsItsAddress() throws Exception {
      route("docker");
      for (int family : List.of(0, 1)) {
        assertThat(seen(outer, UPLINK.get(family), inner, ENDPOINT.get(family)))
            .isEqualTo(UPLINK.get(family));
      }
      assertThat(seen(outer, null, inner, "10.7.0.1")).isEqualTo("10.7.0.9");
      sh(inner, "ip address add 10.7.0.77/16 dev eth1");
      assertThat(seen(outer, null, inner, "10.7.0.77")).isEqualTo("none");
    }

    /** A nested bridge with an MTU of 1500 would announce this MSS. */
    @ParameterizedTest
    @ValueSource(strings = {"docker", "cni", "attach"})
    void theMssFitsTheNetwork(String runtime) throws Exception {
      route(runtime);
      sh(
          inner,
          "for v in 4 6; do ip -$v route change $(ip -$v route show default) advmss 1440; done");
      sh(site, "echo 0 >/proc/sys/net/ipv4/tcp_timestamps");
      for (int family : List.of(0, 1)) {
        try (ServerSocket listener = site.call(() -> new ServerSocket(0));
            var _ = inner.call(() -> new Socket(SITE.get(family), listener.getLocalPort()));
            var _ = listener.accept()) {
          assertThat(sh(site, "ss -tin state established"))
              .contains(" mss:" + (family == 0 ? 1360 : 1340));
        }
      }
    }
  }

  private void assertRepaired(String device) throws Exception {
    String show = "ip -o address show up dev " + device + " | awk '{print $4}' | sort";
    String before = sh(outer, show);
    assertThat(before).contains(".", ":");
    for (String damage : List.of("ip link set down dev ", "ip address flush dev ")) {
      for (boolean restarted : List.of(false, true)) {
        apply(ReconcileDepth.DRIFT);
        assertThat(repairs).isEmpty();
        sh(outer, damage + device);
        if (restarted) {
          restart();
        }
        apply(ReconcileDepth.DRIFT);
        assertThat(sh(outer, show)).as(damage).isEqualTo(before);
      }
    }
  }

  private boolean connects(String ip, int port) {
    return outer.call(() -> {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(ip, port), 10_000);
        return true;
      } catch (IOException _) {
        return false;
      }
    });
  }
}
