package io.weft.vxlan.driver;

import static io.weft.vxlan.driver.TwoHosts.key;
import static io.weft.vxlan.driver.UserDriverTest.content;
import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.SecurityAssociation;
import io.weft.vxlan.driver.TwoHosts.Host;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first host's packets come from where no plan says; the second has to follow them. */
@Tag("ci")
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
  static void appearAs(TwoHosts hosts, String address, int port) throws Exception {
    NetworkNamespace host = hosts.one.namespace;
    boolean six = hosts.ipv6Underlay;
    // The kernel's ESP in UDP has none over IPv4, and an older nft(8) would "fix" that 0.
    String checksum = six ? "" : "udp checksum set 0";
    Namespaces.ip(host, "address add " + address + (six ? "/64 nodad" : "/24") + " dev eth0");
    sh(
        host,
        """
        nft 'flush ruleset; table %1$s roam {
          chain out {
            type filter hook postrouting priority 0
            udp sport %4$d %1$s saddr set %2$s udp sport set %3$d %6$s
          }
          chain in {
            type filter hook prerouting priority 0
            %1$s daddr %2$s udp dport %3$d %1$s daddr set %5$s udp dport set %4$d %6$s accept
            iif eth0 udp dport %4$d drop
          }
        }'
        """
            .formatted(
                six ? "ip6" : "ip",
                address,
                port,
                PORT,
                hosts.one.vtep().getHostAddress(),
                checksum));
  }

  @Test
  void neitherACopyNorAForgeryNorWhatWasLostUnderFormerKeysMovesIt() throws Exception { // INV-SEC-2
    try (TwoHosts hosts = new TwoHosts(false);
        RawLink wire = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      int mtu = hosts.up(DriverChoice.USER);
      assertThat(hosts.echo(false, content(64), ATTEMPTS)).isTrue();
      sh(
          hosts.two.namespace,
          "nft 'table ip cut { chain in { type filter hook input priority 0; policy drop; }; }'");
      assertThat(hosts.echo(false, content(64), 1)).isFalse();
      byte[] lost = lastFromElsewhere(hosts, wire);
      applyKeys(hosts, hosts.one, mtu, List.of(key(2, 1, 1)), key(1, 2, 2));
      sh(hosts.two.namespace, "nft flush ruleset");
      applyKeys(hosts, hosts.two, mtu, List.of(key(1, 2, 1), key(1, 2, 2)), key(2, 1, 1));
      assertThat(hosts.echo(false, content(64), ATTEMPTS)).isTrue();
      byte[] copy = lastFromElsewhere(hosts, wire);
      hosts.one.plane().close(); // nothing more from home may hide a move
      Thread.sleep(500);

      wire.send(lost);
      wire.send(copy);
      copy[UserDriverTest.udp(copy) + 8 + 6] ^= 0x40; // a higher sequence number
      wire.send(copy);
      wire.send(copy); // when this is counted, those before it have had all their effects
      UserDriverTest.await(() -> hosts.two.stats().authDrops() == 2);
      assertThat(hosts.two.stats().roamedTo()).isNull();
      assertThat(hosts.two.stats().replayDrops()).isPositive();
    }
  }

  private static void applyKeys(
      TwoHosts hosts, Host host, int mtu, List<SecurityAssociation> in, SecurityAssociation out) {
    DesiredTunnel tunnel = hosts.desired(host, mtu).tunnels().getFirst().withKeys(in, out);
    assertThat(host.plane().apply(hosts.desired(host, mtu, tunnel)).complete()).isTrue();
  }

  /** The last packet that the first host has sent, with another source address. */
  private static byte[] lastFromElsewhere(TwoHosts hosts, RawLink wire) {
    return fromElsewhere(sent(hosts, wire).getLast());
  }

  /** The packets that the first host has sent since the last look. */
  static List<byte[]> sent(TwoHosts hosts, RawLink wire) {
    return UserDriverTest.esp(wire.drain()).stream()
        .filter(each -> UserDriverTest.isFrom(each, hosts.one.vtep()))
        .toList();
  }

  /** A copy that comes from 10.98.0.99. */
  static byte[] fromElsewhere(byte[] original) {
    byte[] frame = original.clone();
    ByteBuffer bytes = ByteBuffer.wrap(frame);
    bytes.put(14 + 15, (byte) 99).putShort(14 + 10, (short) 0);
    int sum = 0;
    for (int at = 14; at < 14 + 20; at += 2) {
      sum += bytes.getChar(at);
    }
    bytes.putShort(14 + 10, (short) ~(sum % 0xffff)); // RFC 1071
    UserDriverTest.checksum(frame);
    return frame;
  }
}
