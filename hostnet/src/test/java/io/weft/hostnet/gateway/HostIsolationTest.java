package io.weft.hostnet.gateway;

import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.nftables.TableHolder;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.driver.DriverChoice;
import io.weft.vxlan.driver.RawLink;
import io.weft.vxlan.driver.TwoHosts;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What an endpoint's frames do to hosts. Each test also shows the effect without the protection.
 */
@Tag("netns")
class HostIsolationTest {

  private static final int LIMIT = 10;
  private static final int FLOOD = 500;
  private static final String SOURCE = "020000007701";
  private static final String BROADCAST = "ffffffffffff";
  private static final String UNKNOWN = "020000009999";

  /** From fe80::1 to all nodes, with a router lifetime of 1,800 s. */
  private static final byte[] ROUTER_ADVERTISEMENT =
      HexFormat.of()
          .parseHex(
              "333300000001"
                  + SOURCE
                  + "86dd"
                  + "6000000000103aff"
                  + "fe800000000000000000000000000001"
                  + "ff020000000000000000000000000001"
                  + "86003527400007080000000000000000");

  private final TwoHosts hosts = new TwoHosts(false);

  @BeforeEach
  void connect() throws Exception {
    for (TwoHosts.Host host : both()) {
      sh(host.namespace, "echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter");
    }
    hosts.up(DriverChoice.CLEAR);
    roundTrip();
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  @Test
  void advertisementsAndBroadcastsReachNoHost() throws Exception {
    both().forEach(host -> isolate(host, List.of()));
    assertHostsAffected(both(), false);
    both().forEach(host -> host.namespace.run(HostIsolation::remove));
    assertHostsAffected(both(), true);
  }

  @Test
  void sysctlsProtectHostsWithoutTheTables() throws Exception {
    var network = new DesiredNetwork(77, 1400, List.of(), List.of(), List.of());
    var desired = new DesiredState(InetAddress.getLoopbackAddress(), List.of(network), List.of());
    for (TwoHosts.Host host : both()) {
      try (Kernel kernel = LinuxKernel.open(host.namespace)) {
        new BridgeSysctls(kernel, new HostAccess(kernel, 7943, new ModelForwardingState()))
            .apply(desired, ReconcileDepth.CHANGES);
      }
    }
    assertHostsAffected(both(), false);
    roundTrip();
  }

  @Test
  void aPortOutsideItsBridgeReachesNothing() throws Exception {
    isolate(hosts.one, List.of());
    sh(hosts.one.namespace, "ip link delete wfb77");
    assertHostsAffected(List.of(hosts.one), false);
    hosts.one.namespace.run(HostIsolation::remove);
    assertHostsAffected(List.of(hosts.one), true);
  }

  @Test
  void broadcastIsLimitedAndUnicastIsNot() throws Exception {
    assertThat(arriving(BROADCAST)).isEqualTo(FLOOD);
    isolate(hosts.one, List.of());
    sh(hosts.one.endpoint, "ip neigh flush all");
    long arrived = arriving(BROADCAST);
    assertThat(arrived).isBetween(LIMIT + 0L, FLOOD / 2L);
    assertThat(hosts.one.namespace.call(HostIsolation::floodDrops))
        .isGreaterThanOrEqualTo(FLOOD - arrived);
    assertThat(arriving("020000007702")).isEqualTo(FLOOD);
  }

  @Test
  void unknownUnicastStaysOnItsHostOrIsLimited() throws Exception {
    assertThat(arriving(UNKNOWN)).isZero();
    sh(hosts.one.namespace, "bridge link set dev wfx77 flood on");
    assertThat(arriving(UNKNOWN)).isEqualTo(FLOOD);
    isolate(hosts.one, List.of("wfx77"));
    roundTrip();
    assertThat(arriving(UNKNOWN)).isBetween(LIMIT + 0L, FLOOD / 2L);
    assertThat(arriving("020000007702")).isEqualTo(FLOOD);
  }

  @Test
  void theTablesSurviveSavingAndRestoringTheRuleset() throws Exception {
    isolate(hosts.one, List.of("wfx77"));
    sh(
        hosts.one.namespace,
        "rules=$(nft list ruleset); nft flush ruleset; echo \"$rules\" | nft -f -");
    assertHostsAffected(List.of(hosts.one), false);
  }

  private List<TwoHosts.Host> both() {
    return List.of(hosts.one, hosts.two);
  }

  private static void isolate(TwoHosts.Host host, List<String> learning) {
    try (Kernel kernel = LinuxKernel.open(host.namespace)) {
      HostIsolation isolation = new HostIsolation(kernel.nftables(), LIMIT, TableHolder.NONE);
      isolation.reconcile(learning);
      kernel.resync();
      assertThat(isolation.reconcile(learning)).isFalse();
    }
  }

  private void roundTrip() throws IOException {
    assertThat(hosts.echo(false, new byte[1], 25)).isTrue();
  }

  private void assertHostsAffected(List<TwoHosts.Host> watched, boolean expected) throws Exception {
    for (TwoHosts.Host host : watched) {
      try (DatagramChannel listener =
              host.namespace.call(() -> DatagramChannel.open().bind(new InetSocketAddress(9999)));
          DatagramSocket sender = hosts.one.endpoint.call(DatagramSocket::new);
          RawLink link = RawLink.open(hosts.one.endpoint, "eth7")) {
        link.send(ROUTER_ADVERTISEMENT);
        sender.send(
            new DatagramPacket(new byte[1], 1, InetAddress.ofLiteral("255.255.255.255"), 9999));
        assertThat(sh(host.namespace, "sleep 0.1; ip -6 route").contains("default"))
            .isEqualTo(expected);
        listener.configureBlocking(false);
        assertThat(listener.receive(ByteBuffer.allocate(1)) != null).isEqualTo(expected);
      }
    }
  }

  /** How many of a burst of frames to this MAC reach the other host's endpoint. */
  private long arriving(String destination) throws IOException {
    byte[] frame = HexFormat.of().parseHex(destination + SOURCE + "88b6" + "00".repeat(50));
    try (RawLink from = RawLink.open(hosts.one.endpoint, "eth7");
        RawLink to = RawLink.open(hosts.two.endpoint, "eth7")) {
      for (int i = 0; i < FLOOD; i++) {
        from.send(frame);
      }
      roundTrip();
      return to.drain().stream().filter(seen -> Arrays.equals(seen, frame)).count();
    }
  }
}
