package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.LabTopology;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.TunnelView;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** A lab with one endpoint on each host, for tests about the paths between them. */
final class MeshLab implements AutoCloseable {
  private static final int TRANSFER_BYTES = 1 << 18;
  private static final int TIMEOUT_MILLIS = 60_000;

  final AcceptanceLab lab;
  private final List<Attached> endpoints = new ArrayList<>();

  MeshLab(int hosts, List<String> nats, List<String> settings) throws IOException {
    lab = AcceptanceLab.up(hosts, LabTopology.parse(hosts, nats, List.of(), settings));
  }

  void attachAll() throws Exception {
    lab.createNetwork(1, "blue", "10.61.0.0/16");
    for (int host = 1; host <= lab.hosts(); host++) {
      endpoints.add(lab.attach(host, "blue", "e" + host));
    }
    untilAllPing();
  }

  void untilAllPing() throws Exception {
    lab.untilAllPing(endpoints);
  }

  void blockDatagrams() throws Exception {
    lab.nftOnWire(
        "add table inet no_udp; add chain inet no_udp c { type filter hook forward priority 0; };"
            + " add rule inet no_udp c meta l4proto { udp, esp } drop");
  }

  void allowDatagrams() throws Exception {
    lab.nftOnWire("delete table inet no_udp");
  }

  TunnelView tunnel(int host, int peer) {
    String id = lab.client(peer).status().node();
    return lab.client(host).tunnels().tunnels().stream()
        .filter(t -> t.peer().equals(id))
        .findFirst()
        .orElseThrow();
  }

  /** Waits until both directions are up on this kind of path. */
  void untilPath(int a, int b, String path) throws Exception {
    AcceptanceLab.until(
        "the path between hosts %d and %d is %s".formatted(a, b, path),
        () ->
            Stream.of(tunnel(a, b), tunnel(b, a))
                .allMatch(t -> t.path().equals(path) && t.state().equals("up")));
  }

  /** Takes a relayed connection over TLS links and then back to the direct path. */
  void useTlsThenHeal(int from, int to, Connection connection) throws Exception {
    blockDatagrams();
    connection.transfer();
    AcceptanceLab.until("the relay uses TLS", () -> tunnel(from, to).overTls());
    allowDatagrams();
    lab.lab().heal();
    untilPath(from, to, "direct");
    connection.transfer();
  }

  /** Both ends of a TCP connection. */
  record Connection(Socket client, Socket server) implements AutoCloseable {
    void transfer() throws IOException {
      byte[] block = new byte[8192];
      for (int sent = 0; sent < TRANSFER_BYTES; sent += block.length) {
        ThreadLocalRandom.current().nextBytes(block);
        client.getOutputStream().write(block);
        server.getOutputStream().write(server.getInputStream().readNBytes(block.length));
        assertThat(client.getInputStream().readNBytes(block.length)).isEqualTo(block);
      }
    }

    @Override
    public void close() throws IOException {
      client.close();
      server.close();
    }
  }

  Connection connect(int from, int to) throws IOException {
    Attached target = endpoints.get(to - 1);
    try (NetworkNamespace here = NetworkNamespace.open(endpoints.get(from - 1).netns());
        NetworkNamespace there = NetworkNamespace.open(target.netns());
        ServerSocket listener = there.call(() -> new ServerSocket(0, 1, target.address()))) {
      var connection =
          new Connection(
              here.call(() -> new Socket(target.address(), listener.getLocalPort())),
              listener.accept());
      connection.client().setSoTimeout(TIMEOUT_MILLIS);
      connection.server().setSoTimeout(TIMEOUT_MILLIS);
      return connection;
    }
  }

  @Override
  public void close() throws IOException {
    lab.close();
  }
}
