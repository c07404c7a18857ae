package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.dns.socket.Resolver;
import io.weft.node.dns.wire.Query;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Planned restarts of an agent whose many clients keep querying, and never retry. */
@Tag("slow")
final class DnsRestartTest {
  private static final int CLIENTS = 150;
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final Duration UPSTREAM_DELAY = Duration.ofMillis(2_500);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger answered = new AtomicInteger();
  private volatile boolean running = true;

  @Test
  void noQueryIsLost() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("dnsrestart")) {
      hosts.startCluster();
      Host one = hosts.host(1);
      one.sh("weft network create blue");
      until("host 2 has the network", () -> hosts.host(2).succeeds("weft dns ls blue"));
      hosts.host(2).sh("ip netns add far; weft attach blue --netns far --name far");
      one.sh("seq -f 'netns add n%g' " + CLIENTS + " | ip -batch -");
      for (int i = 1; i <= CLIENTS; i++) {
        one.client()
            .attach(
                new AttachRequest(
                    "blue",
                    "/run/netns/n" + i,
                    null,
                    "n" + i,
                    new TreeMap<>(),
                    null,
                    List.of(),
                    true,
                    null,
                    null));
      }
      until(
          "the other host's name resolves",
          () -> one.run("ip netns exec n1 dig +short @127.0.0.11 far").out().startsWith("10."));
      one.sh("ip netns attach host $$");
      try (NetworkNamespace host = NetworkNamespace.open(one.path("/run/netns/host"));
          DatagramSocket upstream =
              host.call(() -> new DatagramSocket(53, InetAddress.ofLiteral("127.0.0.53")))) {
        Thread.ofPlatform().daemon().start(() -> serveSlowly(upstream));
        restartUnderLoad(one);
      }
    }
    System.out.printf("%d queries answered, %d failed%n", answered.get(), failures.size());
    assertThat(failures.stream().limit(30)).isEmpty();
  }

  private void restartUnderLoad(Host host) throws Exception {
    List<Thread> clients = new ArrayList<>();
    try {
      for (int i = 1; i <= CLIENTS; i++) {
        Path netns = host.path("/run/netns/n" + i);
        for (List<String> names : List.of(List.of("far", "n1", "n150"), List.of("slow.test"))) {
          clients.add(Thread.ofPlatform().start(() -> query(netns, names)));
        }
      }
      awaitTakeover(host);
      host.stopAgent();
      host.startAgent();
      awaitTakeover(host);
      host.sh("weft restart");
      awaitTakeover(host);
    } finally {
      running = false;
      for (Thread client : clients) {
        client.join();
      }
    }
  }

  private void awaitTakeover(Host host) throws Exception {
    until(
        "no standby is left",
        () -> !host.succeeds("pgrep --ns $$ --nslist net -f '^[^ ]*java -Dweft.standby='"));
    int before = answered.get();
    until("the agent responds", () -> answered.get() > before + 10 * CLIENTS);
  }

  /** Keeps one UDP socket, as nginx does. Every other query for a local name uses TCP. */
  private void query(Path path, List<String> names) {
    try (NetworkNamespace netns = NetworkNamespace.open(path)) {
      netns.enterForGood();
    }
    try (DatagramSocket udp = new DatagramSocket()) {
      udp.connect(Resolver.ADDRESS);
      udp.setSoTimeout(TIMEOUT_MILLIS);
      for (int i = 0; running; i++) {
        String name = names.get(i % names.size());
        boolean tcp = names.size() > 1 && i % 2 == 0;
        byte[] query = ByteBufUtil.getBytes(Query.of(name, 1, i).message());
        LocalTime sent = LocalTime.now(ZoneOffset.UTC);
        try {
          ByteBuffer response = ByteBuffer.wrap(tcp ? overTcp(query) : overUdp(udp, query));
          assertThat(response.getShort(0)).as("ID").isEqualTo((short) i);
          assertThat(response.get(3) & 0xf).as("response code").isZero();
          assertThat(response.getShort(6))
              .as("answers")
              .isEqualTo((short) (names.size() > 1 ? 1 : 0));
          answered.incrementAndGet();
        } catch (IOException | AssertionError e) {
          failures.add("%s %s tcp=%s: %s".formatted(sent, name, tcp, e));
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    } catch (IOException e) {
      failures.add(e.toString());
    }
  }

  private static byte[] overUdp(DatagramSocket socket, byte[] query) throws IOException {
    socket.send(new DatagramPacket(query, query.length));
    DatagramPacket response = new DatagramPacket(new byte[512], 512);
    socket.receive(response);
    return response.getData();
  }

  /** Pauses after connecting, so that some connections span each handover. */
  private static byte[] overTcp(byte[] query) throws IOException {
    try (Socket socket = new Socket(Resolver.ADDRESS.getAddress(), 53)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      LockSupport.parkNanos(PAUSE.toNanos());
      socket
          .getOutputStream()
          .write(
              ByteBuffer.allocate(2 + query.length)
                  .putShort((short) query.length)
                  .put(query)
                  .array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      return in.readNBytes(in.readUnsignedShort());
    }
  }

  /** Responds to every query with NODATA, after a delay. */
  private static void serveSlowly(DatagramSocket socket) {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        packet.getData()[2] |= (byte) 0x80;
        Thread.startVirtualThread(() -> {
          try {
            Thread.sleep(UPSTREAM_DELAY);
            socket.send(packet);
          } catch (IOException | InterruptedException _) {
            // Closed by the test.
          }
        });
      }
    } catch (IOException _) {
      // Closed by the test.
    }
  }
}
