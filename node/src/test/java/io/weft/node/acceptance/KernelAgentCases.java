package io.weft.node.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.acceptance.AcceptanceLab.Attached;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.lab.LabNetwork;
import io.weft.node.lab.PingLoop;
import io.weft.testing.PingFlood;
import io.weft.vxlan.netns.NetworkNamespace;
import io.weft.vxlan.nftables.TableCounters;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Real agents with the {@code kernel} driver: run by {@link KernelAgentTest}. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KernelAgentCases {
  private static final int VXLAN_PORT = 7943;
  private static final int FORGED = 5;
  private static final String NAT = "198.51.100.7";
  private static AcceptanceLab lab;
  private static NetworkView network;
  private static Attached first;
  private static Attached second;

  @BeforeAll
  static void build() throws Exception {
    lab = AcceptanceLab.up(2);
    network = lab.createNetwork(1, "blue", "10.32.0.0/16");
    first = lab.attach(1, "blue", "first");
    second = lab.attach(2, "blue", "second");
    lab.untilAllPing(List.of(first, second));
  }

  @AfterAll
  static void remove() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  private static TunnelView tunnel(int host) {
    return lab.client(host).tunnels().tunnels().getFirst();
  }

  private static void untilUp(int host, String driver) throws Exception {
    AcceptanceLab.until(
        "host " + host + "'s tunnel is up with the driver " + driver,
        () ->
            lab.client(host).tunnels().tunnels().stream()
                .anyMatch(t -> t.state().equals("up") && t.driver().equals(driver)));
  }

  /** Clear frames that the kernel of host 1 did not let in. */
  private static long counted() {
    try (NetworkNamespace host = lab.hostNamespace(1)) {
      return host.call(() -> TableCounters.read("weft-guard")).getOrDefault("clear_in", 0L);
    }
  }

  @Test
  @Order(1)
  void probesFindTheTunnelsUpAndTheWireShowsOnlyProtocol50() throws Exception {
    untilUp(1, "kernel");
    untilUp(2, "kernel");
    try (NetworkNamespace wire = lab.wire();
        WireTap onWire = new WireTap(wire)) {
      AcceptanceLab.until("a ping passes", () -> lab.pings(first, second));
      AcceptanceLab.until(
          "the tap has seen it",
          () -> onWire.frames().stream().anyMatch(frame -> WireTest.isEsp(frame.bytes())));
      assertThat(onWire.frames())
          .allSatisfy(frame -> assertThat(WireTest.isNamedByTheContract(frame.bytes())).isTrue())
          .filteredOn(frame -> WireTest.isEsp(frame.bytes()))
          .allSatisfy(frame -> assertThat(Packet.protocol(frame.bytes())).isEqualTo(Packet.ESP));
    }
  }

  @Test
  @Order(2)
  void aClearFrameForgedOnTheWayReachesNobodyAndIsCounted() throws Exception {
    byte[] secret = new byte[16];
    ThreadLocalRandom.current().nextBytes(secret);
    byte[] forged =
        Packet.clearVxlan(
            network.vni(),
            second.view().mac(),
            first.view().mac(),
            second.address(),
            first.address(),
            Echo.PORT,
            secret);
    long before = counted();
    try (NetworkNamespace endpoint = NetworkNamespace.open(first.netns());
        WireTap inside = new WireTap(endpoint);
        NetworkNamespace wire = lab.wire();
        DatagramSocket forger = wire.call(() -> new DatagramSocket())) {
      for (int i = 0; i < FORGED; i++) {
        forger.send(new DatagramPacket(forged, forged.length, LabNetwork.address(1), VXLAN_PORT));
      }
      AcceptanceLab.until("a true ping arrives", () -> lab.pings(second, first));
      assertThat(inside.received(secret)).isZero();
    }
    assertThat(counted() - before).isEqualTo(FORGED);
  }

  @Test
  @Order(3)
  void anAgentThatIsKilledAndStartedAgainLosesNoPingAndGetsNewKeys() throws Exception {
    try (NetworkNamespace endpoint = NetworkNamespace.open(first.netns());
        PingFlood pings = PingFlood.afterLosses(endpoint::call, second.address())) {
      pings.awaitAnswers();
      restart(2);
      pings.assertNoneLost();
    }
    restartUnderPings(2);
  }

  /** Unlike a flood these count as lost what the endpoint could not even send. */
  private static void restartUnderPings(int host) throws Exception {
    try (NetworkNamespace endpoint = NetworkNamespace.open(first.netns());
        PingLoop pings = new PingLoop(endpoint, second.address())) {
      restart(host);
      PingLoop.Tally tally = pings.end();
      assertThat(tally.lost()).as(tally.toString()).isZero();
    }
  }

  private static void restart(int host) throws Exception {
    int other = 3 - host;
    long old = tunnel(other).spiOut();
    lab.lab().kill(host);
    lab.lab().start(host);
    untilUp(host, "kernel");
    AcceptanceLab.until("its peer sends under a new key", () -> tunnel(other).spiOut() != old);
    untilUp(other, "kernel");
  }

  /** Without conntrack, which not every kernel of these tests has; so links pass as they are. */
  @Test
  @Order(4)
  void aNatThatNobodyHasNamedIsFoundAndPassedAlsoThroughRestarts() throws Exception {
    lab.nftOnWire(
        """
        table inet nat {
          chain in {
            type filter hook prerouting priority 0
            ip daddr %2$s ip daddr set %1$s
          }
          chain out {
            type filter hook postrouting priority 0
            ip saddr %1$s meta l4proto { udp, esp } ip saddr set %2$s
          }
        }
        """
            .formatted(LabNetwork.address(2).getHostAddress(), NAT));
    try {
      assertThat(lab.pings(first, second)).as("protocol 50 passes it").isFalse();
      AcceptanceLab.until("host 1 follows", () -> (NAT + ":7942").equals(tunnel(1).roamedTo()));
      lab.untilAllPing(List.of(first, second));
      assertThat(lab.eventsAbout(1, 2)).contains("nat-found");
      untilUp(1, "kernel");
      untilUp(2, "kernel");
      restartUnderPings(1);
      restartUnderPings(2);
    } finally {
      lab.nftOnWire("delete table inet nat");
    }
    AcceptanceLab.until("host 2 is at home", () -> tunnel(1).roamedTo() == null);
    lab.untilAllPing(List.of(first, second));
  }

  @Test
  @Order(5)
  void aHostWithTheUserDriverAndOneWithTheKernelsUnderstandEachOther() throws Exception {
    lab.lab().kill(2);
    String config = Files.readString(lab.config(2));
    Files.writeString(lab.config(2), config.replace("driver: auto", "driver: user"));
    lab.lab().start(2);
    untilUp(2, "user");
    untilUp(1, "kernel");
    lab.untilAllPing(List.of(first, second));
  }
}
