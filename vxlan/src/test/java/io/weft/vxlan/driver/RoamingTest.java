package io.weft.vxlan.driver;

import static io.weft.vxlan.driver.UserDriverTest.content;
import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.netns.NetworkNamespace;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first host's packets come from where no plan says; the second has to follow them. */
class RoamingTest {
  private static final int ATTEMPTS = 20;
  private static final int PORT = DataPlaneConfig.DEFAULT_ESP_UDP_PORT;

  /** With three queues, two of the three addresses lead to one that has not the keys. */
  @ParameterizedTest(name = "IPv6 underlay: {0}; queues: {1}")
  @CsvSource({"false, 1", "false, 3", "true, 3"})
  void aTunnelFollowsItsPeerAndComesHomeWithIt(boolean six, int queues) throws Exception {
    byte[] much = new byte[1 << 19];
    new Random(6).nextBytes(much);
    try (TwoHosts hosts = new TwoHosts(six)) {
      hosts.two.tuning = new Tuning(Tuning.FASTEST, Offloads.ALL, queues);
      hosts.up(DriverChoice.USER);
      assertThat(hosts.echo(false, content(64), ATTEMPTS)).isTrue();
      assertThat(hosts.two.stats().roamedTo()).isNull();

      for (int last = 11; last <= 13; last++) {
        String address = (six ? "fd00:98::" : "10.98.0.") + last;
        appearAs(hosts, address, 40_000 + last);
        assertThat(hosts.echo(false, content(64), ATTEMPTS)).isTrue();
        assertThat(hosts.two.stats().roamedTo())
            .isEqualTo(new InetSocketAddress(InetAddress.ofLiteral(address), 40_000 + last));
        assertThat(hosts.tcp(false, much)).isEqualTo(much);
      }

      sh(hosts.one.namespace, "nft flush ruleset");
      assertThat(hosts.echo(false, content(64), ATTEMPTS)).isTrue();
      assertThat(hosts.two.stats().roamedTo()).isNull();
      assertThat(hosts.two.stats().authDrops()).isZero();
    }
  }

  /** As a NAT would that forwards nothing: only what is sent to this address and port arrives. */
  private static void appearAs(TwoHosts hosts, String address, int port) throws Exception {
    NetworkNamespace host = hosts.one.namespace;
    boolean six = hosts.ipv6Underlay;
    Namespaces.ip(host, "address add " + address + (six ? "/64 nodad" : "/24") + " dev eth0");
    sh(
        host,
        """
        nft 'flush ruleset; table %1$s roam {
          chain out {
            type filter hook postrouting priority 0
            udp sport %4$d %1$s saddr set %2$s udp sport set %3$d
          }
          chain in {
            type filter hook prerouting priority 0
            %1$s daddr %2$s udp dport %3$d %1$s daddr set %5$s udp dport set %4$d accept
            iif eth0 meta l4proto udp drop
          }
        }'
        """
            .formatted(six ? "ip6" : "ip", address, port, PORT, hosts.one.vtep().getHostAddress()));
  }

  @Test
  void aCopyOrAForgeryFromElsewhereMovesNothing() throws Exception { // INV-SEC-2
    try (TwoHosts hosts = new TwoHosts(false);
        RawLink wire = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      hosts.up(DriverChoice.USER);
      assertThat(hosts.echo(false, content(64), ATTEMPTS)).isTrue();
      byte[] copy =
          UserDriverTest.esp(wire.drain()).stream()
              .filter(frame -> UserDriverTest.isFrom(frame, hosts.one.vtep()))
              .toList()
              .getLast();
      hosts.one.plane().close(); // nothing more from home may hide a move
      Thread.sleep(500);
      int udp = UserDriverTest.udp(copy);
      ByteBuffer.wrap(copy).putShort(udp, (short) 4444);
      UserDriverTest.checksum(copy);
      wire.send(copy);
      copy[udp + 8 + 6] ^= 0x40; // a higher sequence number
      wire.send(copy);
      wire.send(copy); // when this is counted, the one before it has had all its effects
      UserDriverTest.await(() -> hosts.two.stats().authDrops() == 2);
      assertThat(hosts.two.stats().replayDrops()).isEqualTo(1);
      assertThat(hosts.two.stats().roamedTo()).isNull();
    }
  }
}
