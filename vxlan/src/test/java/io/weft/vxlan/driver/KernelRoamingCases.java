package io.weft.vxlan.driver;

import static io.weft.vxlan.driver.KernelHosts.apply;
import static io.weft.vxlan.driver.KernelHosts.echoes;
import static io.weft.vxlan.driver.KernelHosts.state;
import static io.weft.vxlan.driver.UserDriverTest.content;
import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.nftables.TableCounters;
import io.weft.testing.PingFlood;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.relay.SidebandMessage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * As {@link RoamingTest}, but the second host has the {@code kernel} driver: run by {@link
 * KernelDriverTest}. Nothing moves there but when a state is applied, as an agent does each second.
 */
class KernelRoamingCases {
  private static final String TABLE = "weft-paths";
  private static final int LOOKS = 60;
  private static final int QUIET_MILLIS = 300;

  private volatile Map<InetAddress, InetSocketAddress> sources = Map.of();

  static List<Arguments> peers() {
    List<Arguments> all =
        List.of(
            Arguments.of(DriverChoice.KERNEL, false),
            Arguments.of(DriverChoice.KERNEL, true),
            Arguments.of(DriverChoice.USER, false),
            Arguments.of(DriverChoice.USER, true));
    return KernelHosts.MATRIX ? all : all.subList(0, 2);
  }

  @ParameterizedTest
  @MethodSource("peers")
  void aTunnelFollowsItsPeerThroughNewKeysAndANewRunAndComesHomeWithIt(
      DriverChoice peer, boolean six) throws Exception {
    try (TwoHosts hosts = new TwoHosts(six);
        RawLink wire = RawLink.open(hosts.two.namespace, TwoHosts.CABLE)) {
      KernelHosts.copyOntoTheCable(hosts);
      int mtu = KernelHosts.up(hosts, peer, DriverChoice.KERNEL);
      echoes(hosts, mtu);
      follow(hosts, keys(hosts, mtu, 1));
      assertThat(counters(hosts)).as("no watch while all are at home").isEmpty();

      for (int last = 11; last <= 12; last++) {
        awaitAt(hosts, keys(hosts, mtu, 1), appearAs(hosts, last));
        echoes(hosts, mtu);
      }
      assertThat(sh(hosts.two.namespace, "nft list table inet " + TABLE))
          .contains("dport set 40012");

      try (PingFlood pings = Floods.paced(hosts.one, hosts.two)) {
        pings.awaitAnswers();
        follow(hosts, state(hosts, hosts.two, mtu, List.of(1, 2), 1));
        apply(hosts.one, state(hosts, hosts.one, mtu, List.of(1, 2), 2));
        follow(hosts, state(hosts, hosts.two, mtu, List.of(1, 2), 2));
        pings.drain();
        apply(hosts.one, state(hosts, hosts.one, mtu, List.of(2), 2));
        follow(hosts, keys(hosts, mtu, 2));
        hosts.two.plane().close();
        pings.awaitAnswers();
        sources = Map.of();
        hosts.two.open(DriverChoice.KERNEL);
        follow(hosts, state(hosts, hosts.two, mtu, List.of(), null)); // it knows no keys
        assertThat(hosts.two.stats().roamedTo()).isNotNull();
        pings.awaitAnswers();
        follow(hosts, state(hosts, hosts.two, mtu, List.of(3), null));
        apply(hosts.one, state(hosts, hosts.one, mtu, List.of(2, 3), 3));
        follow(hosts, keys(hosts, mtu, 3));
        pings.awaitAnswers();
        follow(hosts, keys(hosts, mtu, 3).withRelays(List.of()));
        pings.awaitAnswers();
        follow(hosts, keys(hosts, mtu, 3));
        pings.assertNoneLost(); // INV-SEC-3, INV-NET-4
      }

      sh(hosts.two.namespace, "nft delete table inet " + TABLE);
      assertThat(hosts.two.plane().apply(roamed(keys(hosts, mtu, 3))).damage())
          .singleElement()
          .asString()
          .contains(TABLE);
      echoes(hosts, mtu);

      sh(hosts.one.namespace, "nft flush ruleset");
      awaitAt(hosts, keys(hosts, mtu, 3), null);
      assertThat(counters(hosts).values())
          .as("heard, not given up")
          .singleElement()
          .isNotEqualTo(0L);
      echoes(hosts, mtu);
      assertThat(KernelHosts.inClear(wire)).isEmpty(); // INV-SEC-1
      assertThat(hosts.two.stats().authDrops()).isZero();
      follow(hosts, DesiredState.empty(hosts.two.vtep()));
      assertThat(counters(hosts)).isEmpty();
    }
  }

  @Test
  void forgeriesMoveNothingNorDoCopiesWhileTheOriginalsCome() throws Exception { // INV-SEC-2
    try (TwoHosts hosts = new TwoHosts(false);
        RawLink wire = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      KernelHosts.copyOntoTheCable(hosts);
      int mtu = KernelHosts.up(hosts, DriverChoice.KERNEL, DriverChoice.KERNEL);
      DesiredState state = keys(hosts, mtu, 1);
      // From now on only what this test sends again arrives.
      sh(
          hosts.two.namespace,
          "nft 'table ip cut { chain in { type filter hook prerouting priority 0; udp sport 7942 drop; }; }'");
      wire.drain();
      assertThat(hosts.echo(false, content(64), 4)).isFalse();
      List<byte[]> stopped = RoamingTest.sent(hosts, wire);

      byte[] forged = RoamingTest.fromElsewhere(stopped.getFirst());
      forged[forged.length - 1] ^= 1;
      deliver(hosts, wire, forged, 40_000);
      follow(hosts, state);
      assertThat(hosts.two.stats().authDrops()).isEqualTo(1);
      assertThat(counters(hosts)).as("a forgery begins no watch").isEmpty();

      // Each by another port, of which the kernel tells at once.
      for (int i = 0; i < 3; i++) {
        deliver(hosts, wire, RoamingTest.fromElsewhere(stopped.get(i)), 40_001 + i);
        deliver(hosts, wire, stopped.get(i), 50_000);
        follow(hosts, state);
        assertThat(sources).isEmpty();
        Thread.sleep(QUIET_MILLIS);
      }
      assertThat(counters(hosts).values())
          .as("originals since the watch began")
          .containsExactly(2L);

      follow(hosts, state);
      deliver(hosts, wire, RoamingTest.fromElsewhere(stopped.get(3)), 40_009);
      follow(hosts, state);
      assertThat(sources.get(hosts.one.vtep()))
          .as("without its original")
          .isEqualTo(new InetSocketAddress(InetAddress.ofLiteral("10.98.0.99"), 40_009));

      hosts.two.plane().close();
      hosts.two.open(DriverChoice.USER);
      follow(hosts, keys(hosts, mtu, 2));
      assertThat(counters(hosts)).as("under another driver").isEmpty();
    }
  }

  /** Applies a state to the second host, with the paths that its agent would select. */
  private void follow(TwoHosts hosts, DesiredState state) {
    hosts
        .two
        .plane()
        .listen(message -> {
          if (message instanceof SidebandMessage.Sources reported) {
            sources = reported.byPeer();
          }
        });
    apply(hosts.two, roamed(state));
  }

  private DesiredState roamed(DesiredState state) {
    var tunnels =
        state.tunnels().stream()
            .map(t -> t.withPath(new TunnelPath.Home(sources.get(t.peer()))))
            .toList();
    var next = new DesiredState(state.localVtep(), state.networks(), tunnels, state.settled());
    return state.forwarding().pathProbes() ? next.withRelays(List.of()) : next;
  }

  /** Sends it from this port, and waits until the second host has opened or refused it. */
  private static void deliver(TwoHosts hosts, RawLink wire, byte[] frame, int port)
      throws Exception {
    ByteBuffer.wrap(frame).putShort(UserDriverTest.udp(frame), (short) port);
    UserDriverTest.checksum(frame);
    long before = met(hosts.two.stats());
    wire.send(frame);
    UserDriverTest.await(() -> met(hosts.two.stats()) > before);
  }

  private static long met(TunnelStats stats) {
    return stats.rxPackets() + stats.replayDrops() + stats.authDrops();
  }

  private static InetSocketAddress appearAs(TwoHosts hosts, int last) throws Exception {
    String address = (hosts.ipv6Underlay ? "fd00:98::" : "10.98.0.") + last;
    RoamingTest.appearAs(hosts, address, 40_000 + last);
    return new InetSocketAddress(InetAddress.ofLiteral(address), 40_000 + last);
  }

  private static DesiredState keys(TwoHosts hosts, int mtu, int generation) {
    return state(hosts, hosts.two, mtu, List.of(generation), generation);
  }

  private void awaitAt(TwoHosts hosts, DesiredState state, @Nullable InetSocketAddress where)
      throws Exception {
    for (int i = 0; i < LOOKS && !Objects.equals(hosts.two.stats().roamedTo(), where); i++) {
      assertThat(hosts.echo(false, content(64), 1)).as("before it has followed").isFalse();
      ApplyReport report = hosts.two.plane().apply(roamed(state));
      assertThat(report.failures()).isEmpty();
      assertThat(report.found()).as("to follow is not to repair").isEmpty();
    }
    assertThat(hosts.two.stats().roamedTo()).isEqualTo(where);
  }

  /** The counters of packets from the peers' homes. */
  private static Map<String, Long> counters(TwoHosts hosts) {
    var counters = new HashMap<>(hosts.two.namespace.call(() -> TableCounters.read(TABLE)));
    counters.keySet().removeIf(name -> !name.startsWith("home-"));
    return counters;
  }
}
