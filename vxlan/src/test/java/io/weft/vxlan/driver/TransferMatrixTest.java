package io.weft.vxlan.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transfers between two {@code user} hosts in all combinations, IPv4 and IPv6 inside of each.
 * {@code -Dweft.transfer.megabytes=64} makes them longer.
 */
class TransferMatrixTest {
  private static final int BYTES = Integer.getInteger("weft.transfer.megabytes", 1) << 20;

  static List<Arguments> combinations() {
    List<Arguments> all = new ArrayList<>();
    for (boolean six : new boolean[] {false, true}) {
      for (Offloads offloads :
          Offloads.values()) { // The first leaves 1280 bytes inside, the least that a network has.
        for (int mtu : new int[] {six ? 1392 : 1372, 1500, 9000}) {
          all.add(Arguments.of(six, offloads, mtu));
        }
      }
    }
    return all;
  }

  @ParameterizedTest(name = "IPv6 underlay: {0}, offloads {1}, MTU {2}")
  @MethodSource("combinations")
  @Tag("slow")
  void sentDataArrives(boolean six, Offloads offloads, int underlayMtu) throws Exception {
    try (TwoHosts hosts = new TwoHosts(six, underlayMtu, null);
        RawLink wire = RawLink.open(hosts.two.namespace, TwoHosts.CABLE)) {
      transfer(hosts, up(hosts, offloads));
      int longest = wire.drain().stream().mapToInt(frame -> frame.length - 14).max().orElseThrow();
      if (offloads == Offloads.NONE) {
        assertThat(longest).isEqualTo(underlayMtu);
      } else {
        assertThat(longest).isGreaterThanOrEqualTo(underlayMtu);
      }
    }
  }

  @ParameterizedTest(name = "IPv6 underlay: {0}, offloads {1}, MTU {2}")
  @MethodSource("combinations")
  @Tag("slow")
  void alsoWhenPacketsAreLostAndOvertaken(boolean six, Offloads offloads, int underlayMtu)
      throws Exception {
    try (NetworkNamespace between = Namespaces.create();
        TwoHosts hosts = new TwoHosts(six, underlayMtu, between);
        BadCable cable = new BadCable(between, 1, 5)) {
      hosts.cutSuperFramesBeforeTheCable();
      transfer(hosts, up(hosts, offloads));
      assertThat(cable.lost).hasPositiveValue();
      assertThat(cable.overtaken).hasPositiveValue();
    }
  }

  @ParameterizedTest(name = "IPv6 underlay: {0}")
  @ValueSource(booleans = {false, true})
  void aFrameKeepsItsVlanTags(boolean six) throws Exception {
    try (TwoHosts hosts = new TwoHosts(six)) {
      int mtu = up(hosts, Offloads.ALL);
      assertThat(hosts.echo(false, new byte[1], 20)).isTrue();
      byte[] sent = UserDriverTest.content(14 + mtu);
      byte[] heard = Arrays.copyOfRange(sent, 4, sent.length);
      // A packet socket is not shown the outer of two tags; were that lost, it would not be shown
      // the inner.
      addressed(hosts, sent).putInt(0x88a8_0005).putInt(0x8100_0007).putShort((short) 0x88b5);
      addressed(hosts, heard).putInt(0x8100_0007).putShort((short) 0x88b5);
      try (RawLink from = RawLink.open(hosts.one.endpoint, "eth7");
          RawLink to = RawLink.open(hosts.two.endpoint, "eth7")) {
        from.send(sent);
        List<byte[]> came = new ArrayList<>();
        UserDriverTest.await(() -> {
          came.addAll(to.drain());
          return came.stream().anyMatch(frame -> Arrays.equals(frame, heard));
        });
      }
    }
  }

  private static ByteBuffer addressed(TwoHosts hosts, byte[] frame) {
    return ByteBuffer.wrap(frame).put(hosts.two.mac().octets()).put(hosts.one.mac().octets());
  }

  private static int up(TwoHosts hosts, Offloads offloads) {
    hosts.one.tuning = new Tuning(Tuning.FASTEST, offloads, 1);
    hosts.two.tuning = hosts.one.tuning;
    return hosts.up(DriverChoice.USER);
  }

  private static void transfer(TwoHosts hosts, int mtu) throws Exception {
    byte[] content = new byte[BYTES];
    new Random(mtu).nextBytes(content);
    MessageDigest hash = MessageDigest.getInstance("SHA-256");
    byte[] sent = hash.digest(content);
    assertThat(hash.digest(hosts.tcp(false, content))).isEqualTo(sent);
    assertThat(hash.digest(hosts.tcp(true, content))).isEqualTo(sent);
    // TCP would hide it if packets that come late were dropped, or full ones.
    for (TwoHosts.Host host : List.of(hosts.one, hosts.two)) {
      assertThat(host.stats().lastError()).isNull();
      assertThat(host.plane().drops())
          .containsEntry("truncated", 0L)
          .containsEntry("tap_failed", 0L);
    }
  }
}
