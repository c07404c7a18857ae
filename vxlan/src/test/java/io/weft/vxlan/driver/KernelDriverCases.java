package io.weft.vxlan.driver;

import static io.weft.vxlan.driver.KernelHosts.apply;
import static io.weft.vxlan.driver.KernelHosts.echoes;
import static io.weft.vxlan.driver.KernelHosts.state;
import static io.weft.vxlan.driver.KernelHosts.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.xfrm.LinuxXfrm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the {@code kernel} driver lets through: run by {@link KernelDriverTest}. */
class KernelDriverCases {
  /** Of a peer's address, but not in ESP. */
  private static final String CLEAR_FROM_A_PEER = "XfrmInTmplMismatch";

  private static final String REPLAYED = "XfrmInStateSeqError";
  private static final int ICMP = 1;
  private static final int ROUNDS = 5;

  /** By {@link #protocol}: ARP, and IPv6's neighbour discovery and multicast reports. */
  private static final List<Integer> OF_THE_LINK = List.of(-1, 58, 0);

  private static boolean isEspInUdp(byte[] frame) {
    int udp = 14 + (frame[14] >> 4 == 6 ? 40 : 20);
    return protocol(frame) == 17 && ByteBuffer.wrap(frame).getShort(udp + 2) == 7942;
  }

  /** The protocol in an IP packet on Ethernet, or -1 for ARP and others. */
  private static int protocol(byte[] frame) {
    return switch (ByteBuffer.wrap(frame).getShort(12) & 0xffff) {
      case 0x0800 -> frame[23];
      case 0x86dd -> frame[20];
      default -> -1;
    };
  }

  @Test
  void probesPassAtFullSizeAndNotBeyond() {
    try (TwoHosts hosts = new TwoHosts(false)) {
      int _ = up(hosts, DriverChoice.KERNEL, DriverChoice.KERNEL);
      ProbeLinkTest.assertProbesGoTheWayOfFrames(
          hosts, EspOverhead.innerMtu(1500, hosts.one.vtep(), true));
      assertThat(hosts.one.plane().drops()).containsKey("XfrmInPolBlock");
    }
  }

  @ParameterizedTest(name = "IPv6 underlay: {0}")
  @ValueSource(booleans = {false, true})
  void endpointsReachEachOtherAndTheWireShowsOnlyEspInUdp(boolean ipv6Underlay) throws Exception {
    try (TwoHosts hosts = new TwoHosts(ipv6Underlay);
        RawLink wire = RawLink.open(hosts.two.namespace, TwoHosts.CABLE)) {
      int mtu = up(hosts, DriverChoice.AUTO, DriverChoice.KERNEL);
      assertThat(hosts.one.plane().kind()).isEqualTo(DriverKind.KERNEL);
      echoes(hosts, mtu);
      byte[] much = UserDriverTest.content(1 << 20);
      assertThat(hosts.tcp(false, much)).isEqualTo(much);
      // INV-SEC-1
      List<byte[]> frames = wire.drain();
      assertThat(frames).filteredOn(KernelDriverCases::isEspInUdp).hasSizeGreaterThan(100);
      for (byte[] frame : frames) {
        assertThat(UserDriverTest.contains(frame, "INNER-CONTENT")).isFalse();
      }
      assertThat(frames).allMatch(f -> isEspInUdp(f) || OF_THE_LINK.contains(protocol(f)));
      TunnelStats stats = hosts.one.stats();
      assertThat(stats.state()).isEqualTo(TunnelState.UP);
      assertThat(stats.txPackets()).isPositive();
      assertThat(stats.rxPackets()).isPositive();
      assertThat(stats.authDrops() + stats.replayDrops()).isZero();
      // INV-NET-3
      DesiredState same = state(hosts, hosts.one, mtu, List.of(1), 1);
      assertThat(hosts.one.plane().apply(same)).isEqualTo(new ApplyReport(List.of(), List.of()));
    }
  }

  @ParameterizedTest(name = "IPv6 underlay: {0}")
  @ValueSource(booleans = {false, true})
  void aKernelHostAndAUserHostUnderstandEachOther(boolean ipv6Underlay) throws Exception {
    try (TwoHosts hosts = new TwoHosts(ipv6Underlay);
        RawLink wire = RawLink.open(hosts.two.namespace, TwoHosts.CABLE)) {
      int mtu = up(hosts, DriverChoice.KERNEL, DriverChoice.USER);
      echoes(hosts, mtu);
      byte[] much = UserDriverTest.content(1 << 20);
      assertThat(hosts.tcp(true, much)).isEqualTo(much);
      assertThat(wire.drain()).allMatch(f -> isEspInUdp(f) || OF_THE_LINK.contains(protocol(f)));
      // Once more, and so that the capture keeps what was sent.
      KernelHosts.copyOntoTheCable(hosts, hosts.two);
      var _ = wire.drain();
      echoes(hosts, mtu);
      assertThat(hosts.tcp(true, much)).isEqualTo(much);
      String vxlanHeader = "\b\0\0\0\0\0" + (char) TwoHosts.VNI + "\0"; // RFC 7348, 5
      assertThat(wire.drain())
          .noneMatch(f -> UserDriverTest.contains(f, "INNER-CONTENT"))
          .noneMatch(f -> UserDriverTest.contains(f, vxlanHeader))
          .anyMatch(KernelDriverCases::isEspInUdp)
          .allMatch(f -> isEspInUdp(f) || OF_THE_LINK.contains(protocol(f)));
      for (TwoHosts.Host host : List.of(hosts.one, hosts.two)) {
        assertThat(host.stats().authDrops() + host.stats().replayDrops()).isZero();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"KERNEL", "USER"})
  void aClearFrameForgedFromTheUnderlayReachesNobodyAndIsCounted(DriverChoice peer)
      throws IOException {
    // INV-SEC-1
    try (TwoHosts hosts = new TwoHosts(false)) {
      int mtu = up(hosts, peer, DriverChoice.KERNEL);
      echoes(hosts, mtu);
      // A sender whose own policies do not encrypt what it forges, nor come back.
      hosts.one.plane().close();
      try (LinuxXfrm sender = LinuxXfrm.open(hosts.one.namespace)) {
        sender.policies().forEach(sender::remove);
      }
      hosts.one.namespace.run(GuardTable::remove);
      assertThat(UserDriverTest.forgedArrives(hosts)).isFalse();
      assertThat(hosts.two.plane().drops().getOrDefault(GuardTable.CLEAR_IN, 0L))
          .isGreaterThanOrEqualTo(UserDriverTest.FORGED);
      // The table comes first; without it the policies do the same.
      hosts.two.namespace.run(GuardTable::remove);
      long before = drops(hosts.two, CLEAR_FROM_A_PEER);
      assertThat(UserDriverTest.forgedArrives(hosts)).isFalse();
      // Its endpoint's own multicast comes in clear now, too.
      assertThat(drops(hosts.two, CLEAR_FROM_A_PEER) - before)
          .isGreaterThanOrEqualTo(UserDriverTest.FORGED);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"KERNEL", "USER"})
  void anEspPacketThatIsSentAgainReachesNobodyAndIsCounted(DriverChoice peer)
      throws Exception { // INV-SEC-2
    try (TwoHosts hosts = new TwoHosts(false);
        RawLink wire = RawLink.open(hosts.two.namespace, TwoHosts.CABLE);
        RawLink attacker = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      KernelHosts.copyOntoTheCable(hosts);
      int mtu = up(hosts, peer, DriverChoice.KERNEL);
      echoes(hosts, mtu);
      List<byte[]> captured =
          wire.drain().stream()
              .filter(f -> isEspInUdp(f) && UserDriverTest.isFrom(f, hosts.one.vtep()))
              .toList();
      assertThat(captured).isNotEmpty();
      // UDP's checksum was left to the link; wrong, it would keep the copy from ESP.
      captured.stream()
          .filter(KernelDriverCases::isEspInUdp)
          .forEach(f -> ByteBuffer.wrap(f).putShort(14 + 20 + 6, (short) 0));
      long before = drops(hosts.two, REPLAYED);
      try (RawLink inside = RawLink.open(hosts.two.endpoint, "eth7")) {
        UserDriverTest.await(() -> {
          captured.forEach(attacker::send); // on an emulated machine some are lost on the way
          return drops(hosts.two, REPLAYED) - before >= captured.size();
        });
        assertThat(inside.drain()).noneMatch(f -> UserDriverTest.contains(f, "INNER-CONTENT"));
      }
      assertThat(hosts.two.stats().replayDrops()).isGreaterThanOrEqualTo(captured.size());
      assertThat(hosts.echo(false, UserDriverTest.content(64), 25)).isTrue();
    }
  }

  /** What the kernel itself counted on that host (Documentation/networking/xfrm_proc.rst). */
  private static long drops(TwoHosts.Host host, String cause) {
    return host.namespace.call(() ->
        XfrmDrops.parse(Files.readString(Path.of("/proc/thread-self/net/xfrm_stat")))
            .getOrDefault(cause, -1L));
  }

  @Test
  void flappingHostReflectsNoPlaintextUnderTraffic() throws Exception { // INV-SEC-1
    try (TwoHosts hosts = new TwoHosts(false);
        RawLink wire = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      int mtu = up(hosts, DriverChoice.KERNEL, DriverChoice.KERNEL);
      echoes(hosts, mtu);
      DesiredState there = state(hosts, hosts.two, mtu, List.of(1), 1);
      DesiredState keysOnly =
          new DesiredState(hosts.two.vtep(), List.of(), List.copyOf(there.tunnels()));
      List<byte[]> frames = new ArrayList<>();
      AtomicBoolean ending = new AtomicBoolean();
      Thread traffic = Thread.ofPlatform().start(() -> flood(hosts, ending));
      for (int i = 0; i < ROUNDS; i++) {
        apply(hosts.two, keysOnly);
        apply(hosts.two, DesiredState.empty(hosts.two.vtep()));
        apply(hosts.two, there);
        frames.addAll(wire.drain());
      }
      ending.set(true);
      traffic.join();
      assertThat(frames).filteredOn(KernelDriverCases::isEspInUdp).hasSizeGreaterThan(100);
      assertThat(frames.stream().filter(f -> UserDriverTest.contains(f, "INNER-CONTENT")))
          .as("frames with the content in clear")
          .isEmpty();
      assertThat(frames.stream().filter(f -> protocol(f) == ICMP)).as("ICMP").isEmpty();
    }
  }

  private static void flood(TwoHosts hosts, AtomicBoolean ending) {
    byte[] content = UserDriverTest.content(200);
    InetAddress target = hosts.two.inner(false);
    try (DatagramSocket client = hosts.one.endpoint.call(() -> new DatagramSocket())) {
      while (!ending.get()) {
        client.send(new DatagramPacket(content, content.length, target, 7000));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void nothingLeavesBeforeThereIsAKey() throws IOException { // INV-SEC-1
    try (TwoHosts hosts = new TwoHosts(false);
        RawLink wire = RawLink.open(hosts.two.namespace, TwoHosts.CABLE)) {
      int mtu = hosts.one.open(DriverChoice.KERNEL).innerMtu(1500);
      hosts.one.attach(mtu);
      apply(hosts.one, state(hosts, hosts.one, mtu, List.of(), null));
      InetAddress target = hosts.two.inner(false);
      try (DatagramSocket client = hosts.one.endpoint.call(() -> new DatagramSocket())) {
        for (int i = 0; i < 5; i++) {
          client.send(new DatagramPacket(UserDriverTest.content(200), 200, target, 7000));
        }
      }
      assertThat(wire.drain()).noneMatch(f -> protocol(f) == 17 || protocol(f) == 50);
    }
  }
}
