package io.weft.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Netns;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real namespaces, veths and nf_tables; they hang on descriptors only and go with this process. */
@Tag("ci")
final class LabNetworkTest {
  private static final int HOSTS = 3;
  private static final int TIMEOUT_MILLIS = 300;
  private static final int TRIES = 5;

  private final List<NetworkNamespace> hosts = new ArrayList<>();
  private final List<Ping> pings = new ArrayList<>();
  private NetworkNamespace wire;

  @BeforeEach
  void build() {
    Prerequisite.requireNetworkSetup();
    try {
      wire = NetworkNamespace.createPrivate();
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
    LabNetwork.prepareWire(wire);
    for (int host = 1; host <= HOSTS; host++) {
      NetworkNamespace namespace = NetworkNamespace.createPrivate();
      hosts.add(namespace);
      LabNetwork.connect(wire, namespace, host, 1500);
      pings.add(new Ping(namespace));
    }
  }

  @AfterEach
  void remove() {
    pings.forEach(Ping::close);
    hosts.forEach(NetworkNamespace::close);
    if (wire != null) { // null when skipped
      wire.close();
    }
  }

  @Test
  void everyHostReachesEveryOtherThroughTheRouter() {
    for (int from = 1; from <= HOSTS; from++) {
      for (int to = 1; to <= HOSTS; to++) {
        assertThat(reaches(from, to)).as("%d to %d", from, to).isTrue();
      }
    }
  }

  @Test
  void aPartitionCutsBothWaysAndHeals() {
    setCuts(Partition.parse("1,2/3", false, HOSTS).cuts(HOSTS));
    assertThat(reaches(1, 2)).isTrue();
    assertThat(reaches(1, 3)).isFalse();
    assertThat(reaches(3, 2)).isFalse();
    setCuts(Partition.parse("1,3/2", false, HOSTS).cuts(HOSTS));
    assertThat(reaches(1, 2)).isFalse();
    assertThat(reaches(1, 3)).isTrue();
    setCuts(Collections.emptySortedSet());
    assertThat(reaches(1, 2)).isTrue();
    assertThat(reaches(3, 2)).isTrue();
  }

  @Test
  void aOneWayPartitionLosesOnlyWhatTheFirstGroupSends() {
    SortedSet<Direction> cuts = Partition.parse("1/2", true, HOSTS).cuts(HOSTS);
    assertThat(cuts).containsExactly(new Direction(1, 2));
    setCuts(cuts);
    // An echo needs both ways, so the way that is left is shown by the packets that arrive.
    long before = received(1);
    assertThat(reaches(2, 1)).isFalse();
    assertThat(received(1)).isGreaterThan(before);
    before = received(2);
    assertThat(reaches(1, 2)).isFalse();
    assertThat(received(2)).isEqualTo(before);
  }

  @Test
  void aPartitionOfOneProtocolLetsTheOthersPass() throws Exception {
    SortedSet<Direction> cuts = Partition.parse("1/2", false, HOSTS).cuts(HOSTS);
    assertThat(refusesDatagrams(1, 2)).isTrue();
    LabNetwork.setFaults(wire, cuts, WireProtocol.tcp, new TreeMap<>());
    assertThat(refusesDatagrams(1, 2)).isTrue();
    LabNetwork.setFaults(wire, cuts, WireProtocol.udp, new TreeMap<>());
    assertThat(reaches(1, 2)).isTrue();
    assertThat(refusesDatagrams(1, 2)).isFalse();
    setCuts(Collections.emptySortedSet());
    assertThat(refusesDatagrams(1, 2)).isTrue();
  }

  /** Whether a datagram gets to a port that nobody has, and the word of that comes back. */
  private boolean refusesDatagrams(int from, int to) throws IOException {
    try (DatagramSocket socket =
        hosts
            .get(from - 1)
            .call(() -> {
              DatagramSocket made = new DatagramSocket();
              made.connect(LabNetwork.address(to), 9);
              return made;
            })) {
      socket.setSoTimeout(100);
      for (int tries = 0; tries < TRIES; tries++) {
        try {
          socket.send(new DatagramPacket(new byte[1], 1));
          socket.receive(new DatagramPacket(new byte[1], 1));
        } catch (PortUnreachableException e) {
          return true;
        } catch (SocketTimeoutException e) {
          // Lost: once more.
        }
      }
      return false;
    }
  }

  @Test
  @Tag("slow")
  void lossTakesAboutItsShare() {
    TreeMap<Integer, Double> loss = new TreeMap<>();
    loss.put(2, 50.0);
    LabNetwork.setFaults(wire, Collections.emptySortedSet(), null, loss);
    int answered = 0;
    int sent = 200;
    for (int i = 0; i < sent; i++) {
      answered += pings.getFirst().once(LabNetwork.address(2), 8, 20).isPresent() ? 1 : 0;
    }
    // Lost with one half on each way: a quarter comes back.
    assertThat(answered / (double) sent).isCloseTo(0.25, within(0.15));
    assertThat(reaches(1, 3)).isTrue();
    loss.put(2, 100.0);
    LabNetwork.setFaults(wire, Collections.emptySortedSet(), null, loss);
    assertThat(reaches(1, 2)).isFalse();
    LabNetwork.setFaults(wire, Collections.emptySortedSet(), null, new TreeMap<>());
    assertThat(reaches(1, 2)).isTrue();
  }

  @Test
  void manyCutsFitOneTransaction() {
    TreeSet<WireRules.Cut> cuts = new TreeSet<>();
    TreeMap<Integer, Integer> loss = new TreeMap<>();
    for (int from = 1; from <= LabNetwork.MAX_HOSTS; from++) {
      loss.put(from, 100);
      for (int to = 1; to <= LabNetwork.MAX_HOSTS; to++) {
        cuts.add(new WireRules.Cut(1000 + from, 1000 + to));
      }
    }
    wire.run(() -> WireRules.replace(cuts, null, loss).commit());
    assertThat(reaches(1, 2)).isTrue();
  }

  @Test
  void aPingThatIsAnsweredLateIsNotLost() throws Exception {
    InetAddress late = InetAddress.getByName("10.99.0.77");
    wire.call(() -> {
      try (RouteMessages messages = new RouteMessages()) {
        messages.routeOnLink(late, "h2");
      }
      // The router keeps what it has for a neighbour that does not answer yet.
      Path solicitations = Path.of("/proc/sys/net/ipv4/neigh/h2/mcast_solicit");
      return Files.writeString(solicitations, "60");
    });
    try (PingLoop loop = new PingLoop(hosts.getFirst(), late)) {
      awaitFirstEcho();
      Thread.sleep(1200);
      hosts
          .get(1)
          .run(() -> {
            try (RouteMessages messages = new RouteMessages()) {
              messages.addAddress(LabNetwork.HOST_DEVICE, late);
            }
          });
      PingLoop.Tally tally = loop.end();
      assertThat(tally.lost()).isZero();
      assertThat(tally.sent()).isGreaterThan(1);
      assertThat(tally.slowestMillis()).isGreaterThan(1000);
    }
  }

  @Test
  @Tag("slow")
  void aPingThatIsNeverAnsweredIsLost() throws Exception {
    setCuts(Partition.parse("1/2", false, HOSTS).cuts(HOSTS));
    try (PingLoop loop = new PingLoop(hosts.getFirst(), LabNetwork.address(2))) {
      awaitFirstEcho();
      PingLoop.Tally tally = loop.end();
      assertThat(tally.sent()).isGreaterThan(1);
      assertThat(tally.lost()).isEqualTo(tally.sent());
    }
  }

  /** The loop's thread may start late. */
  private void awaitFirstEcho() throws InterruptedException {
    for (int polls = 0; Netns.sentEchoes(hosts.getFirst()) == 0; polls++) {
      assertThat(polls).isLessThan(6_000);
      Thread.sleep(10);
    }
  }

  private void setCuts(SortedSet<Direction> cuts) {
    LabNetwork.setFaults(wire, cuts, null, new TreeMap<>());
  }

  /** A packet may be late on a busy machine: a few are tried before "no". */
  private boolean reaches(int from, int to) {
    for (int tries = 0; tries < TRIES; tries++) {
      if (reachesAtOnce(from, to)) {
        return true;
      }
    }
    return false;
  }

  private boolean reachesAtOnce(int from, int to) {
    return pings.get(from - 1).once(LabNetwork.address(to), 56, TIMEOUT_MILLIS).isPresent();
  }

  private long received(int host) {
    return Netns.receivedEchoes(hosts.get(host - 1));
  }
}
