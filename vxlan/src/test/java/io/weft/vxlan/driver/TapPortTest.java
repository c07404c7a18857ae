package io.weft.vxlan.driver;

import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which frames take the {@code user} driver's TAP ports, on the real kernel. */
class TapPortTest {
  private static final String TAP = "wfx77t0";
  private static final String VXLAN = "wfx77";
  private static final int BYTES = 1 << 19;

  private final TwoHosts hosts = new TwoHosts(false);

  TapPortTest() {
    hosts.one.tuning = new Tuning(Tuning.FASTEST, Offloads.ALL, 1);
    hosts.two.tuning = hosts.one.tuning;
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  /** Sent and received. */
  static long bytes(TwoHosts.Host host, String device) {
    String[] counters =
        host.namespace.call(() -> Files.readAllLines(Path.of("/proc/thread-self/net/dev"))).stream()
            .map(line -> line.strip().split("[: ]+", -1))
            .filter(fields -> fields[0].equals(device))
            .findFirst()
            .orElseThrow();
    return Long.parseLong(counters[1]) + Long.parseLong(counters[9]);
  }

  private void assertTransfersUse(String device, boolean six) throws Exception {
    assertThat(hosts.echo(six, new byte[1], 50)).isTrue();
    long before = bytes(hosts.one, device);
    long onVxlan = bytes(hosts.one, VXLAN);
    byte[] content = UserDriverTest.content(BYTES);
    assertThat(hosts.tcp(six, content)).isEqualTo(content);
    assertThat(TwoHosts.tcp(hosts.two, hosts.one, six, content)).isEqualTo(content);
    assertThat(bytes(hosts.one, device) - before).isGreaterThan(2 * BYTES);
    if (device.equals(TAP)) {
      assertThat(bytes(hosts.one, VXLAN) - onVxlan).isLessThan(BYTES / 100);
    }
  }

  @Test
  void tcpCrossesThePortsInFramesAboveTheMtu() throws Exception {
    int mtu = hosts.up(DriverChoice.USER);
    // TCP sizes its frames by the rate of the path: a slow machine gets only two segments in each.
    for (TwoHosts.Host host : List.of(hosts.one, hosts.two)) {
      sh(host.endpoint, "echo 4 >/proc/sys/net/ipv4/tcp_min_tso_segs");
    }
    try (RawLink port = RawLink.open(hosts.one.namespace, TAP)) {
      for (boolean six : List.of(false, true)) {
        assertTransfersUse(TAP, six);
        assertThat(
                port.drain().stream()
                    .filter(frame -> frame.length > 2 * mtu)
                    .map(frame -> MacAddress.of(Arrays.copyOf(frame, 6))))
            .contains(hosts.one.mac(), hosts.two.mac());
      }
    }
    assertThat(hosts.one.plane().drops())
        .containsEntry("tap_failed", 0L)
        .containsEntry("truncated", 0L);
  }

  @Test
  void aBurstOfDatagramsArrivesIntact() throws Exception {
    hosts.up(DriverChoice.USER);
    assertThat(hosts.echo(false, new byte[1], 50)).isTrue();
    try (DatagramSocket to =
            hosts.two.endpoint.call(() -> new DatagramSocket(0, hosts.two.inner(false)));
        DatagramSocket from = hosts.one.endpoint.call(() -> new DatagramSocket())) {
      to.setSoTimeout(30_000);
      byte[] content = UserDriverTest.content(4_000);
      for (int i = 0; i < 30; i++) {
        from.send(new DatagramPacket(content, i, i < 29 ? 500 : 3_000, to.getLocalSocketAddress()));
      }
      for (int i = 0; i < 30; i++) {
        DatagramPacket packet = new DatagramPacket(new byte[4_000], 4_000);
        to.receive(packet);
        assertThat(Arrays.copyOf(packet.getData(), packet.getLength()))
            .isEqualTo(Arrays.copyOfRange(content, i, i + (i < 29 ? 500 : 3_000)));
      }
    }
  }

  /** A peer's VXLAN device would swallow the response. */
  @Test
  void unicastNeighbourProbesAreAnsweredLocally() throws Exception {
    int mtu = hosts.up(DriverChoice.USER);
    hosts.two.plane().close();
    for (int round = 0; round < 2; round++) {
      for (String address : List.of("10.77.0.2", "fd77::2")) {
        sh(
            hosts.one.endpoint,
            """
            for try in $(seq 100); do
              ip neigh replace %1$s dev eth7 lladdr %2$s nud probe
              sleep 0.1
              if ip neigh show %1$s | grep REACHABLE; then exit; fi
            done
            exit 1
            """
                .formatted(address, hosts.two.mac()));
      }
      hosts.one.kernel.change(new KernelChange.DeleteLink(VXLAN));
      KernelHosts.apply(hosts.one, hosts.desired(hosts.one, mtu));
    }
  }

  @Test
  void framesFromAPeerAreNotSentBack() throws Exception {
    hosts.up(DriverChoice.USER);
    assertThat(hosts.echo(false, new byte[1], 50)).isTrue();
    try (RawLink sender = RawLink.open(hosts.two.namespace, VXLAN);
        RawLink port = RawLink.open(hosts.one.namespace, TAP);
        RawLink receiver = RawLink.open(hosts.one.endpoint, "eth7")) {
      for (MacAddress to : List.of(hosts.two.mac(), MacAddress.parse("ff:ff:ff:ff:ff:ff"))) {
        byte[] frame = UserDriverTest.content(100);
        ByteBuffer.wrap(frame)
            .put(to.octets())
            .put(MacAddress.random().octets())
            .putShort((short) 0x88b5);
        sender.send(frame);
      }
      List<byte[]> received = new ArrayList<>();
      UserDriverTest.await(() -> {
        received.addAll(receiver.drain());
        return received.stream().anyMatch(f -> UserDriverTest.contains(f, "INNER"));
      });
      assertThat(port.drain()).noneMatch(f -> UserDriverTest.contains(f, "INNER"));
    }
  }

  @Test
  void aDamagedPortIsRepaired_INV_NET_3() throws Exception {
    DesiredState desired = hosts.desired(hosts.one, hosts.up(DriverChoice.USER));
    for (String damage :
        List.of(
            "ip link del wfx77t0",
            "ip link set wfx77t0 down",
            "ip link set wfx77t0 down; ip link set wfx77t0 name other",
            "ip link set wfx77t0 nomaster",
            "ip link set wfx77t0 mtu 1280",
            "bridge link set dev wfx77t0 isolated off",
            "bridge fdb del 02:00:00:00:77:02 dev wfx77t0 master",
            "bridge fdb replace 02:00:00:00:77:02 dev wfx77 master static sticky",
            "ip link del wfb77")) {
      sh(hosts.one.namespace, damage);
      assertThat(hosts.one.plane().apply(desired).damage())
          .as(damage)
          .anyMatch(text -> text.contains(TAP));
      assertThat(hosts.one.plane().apply(desired)).as(damage).isEqualTo(ApplyReport.UNCHANGED);
      assertTransfersUse(TAP, false);
    }
    sh(hosts.one.namespace, "ip link del wfx77t0; ip tuntap add wfx77t0 mode tap");
    assertThat(hosts.one.plane().apply(desired).failures())
        .singleElement()
        .asString()
        .contains(TAP, "rename or delete it");
    assertTransfersUse(VXLAN, false);
  }

  @Test
  void inheritedEntriesSurviveTheLossOfAPort_INV_NET_4() throws Exception {
    int mtu = hosts.up(DriverChoice.USER);
    var network =
        new DesiredNetwork(TwoHosts.VNI, mtu, List.of(hosts.one.port()), List.of(), List.of());
    hosts.one.kernel.change(new KernelChange.DeleteLink(TAP));
    KernelHosts.apply(
        hosts.one,
        new DesiredState(
            hosts.one.vtep(),
            List.of(network),
            hosts.desired(hosts.one, mtu).tunnels(),
            Settled.only(List.of())));
    assertTransfersUse(TAP, false);
  }

  @Test
  void portsWaitForPolicyRulesAndGiveWayOnAFullBridge() throws Exception {
    int mtu = hosts.up(DriverChoice.USER);
    DesiredState desired = hosts.desired(hosts.one, mtu);
    DesiredNetwork network = desired.networks().getFirst();
    var ports = network.portsByDevice();
    while (ports.size() < 1_021) {
      LocalPort port = new LocalPort("%011x".formatted(ports.size()));
      ports = ports.with(port.deviceName(), port);
    }
    KernelHosts.apply(
        hosts.one,
        new DesiredState(hosts.one.vtep(), List.of(network.withPorts(ports)), desired.tunnels()));
    assertThat(hosts.one.kernel.link(TAP)).isEmpty();
    assertTransfersUse(VXLAN, false);
    KernelHosts.apply(hosts.one, desired);
    assertTransfersUse(TAP, false);
  }

  @Test
  @Tag("slow")
  void aSuccessorUsesVxlanUntilItsFirstPlan(@TempDir Path scratch) throws Exception {
    hosts.one.encryptorFolder = scratch.resolve("esp");
    int mtu = hosts.up(DriverChoice.USER);
    DesiredState desired = hosts.desired(hosts.one, mtu);
    List<DesiredNetwork> networks = new ArrayList<>(desired.networks());
    for (int vni = 100; vni < 199; vni++) {
      networks.add(new DesiredNetwork(vni, mtu, List.of(), List.of(), List.of()));
    }
    desired = new DesiredState(hosts.one.vtep(), networks, desired.tunnels());
    KernelHosts.apply(hosts.one, desired);
    hosts.one.plane().close();
    assertTransfersUse(TAP, false);
    hosts.one.tuning = new Tuning(Tuning.FASTEST, Offloads.UDP, 1);
    long beganNanos = System.nanoTime();
    hosts.one.open(DriverChoice.USER);
    System.out.printf(
        "start and handover with 100 ports: %d ms%n", (System.nanoTime() - beganNanos) / 1_000_000);
    assertTransfersUse(VXLAN, false);
    KernelHosts.apply(hosts.one, desired);
    assertTransfersUse(TAP, false);
  }
}
