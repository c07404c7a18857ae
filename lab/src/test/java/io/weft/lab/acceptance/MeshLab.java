package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.LabTopology;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.testing.Netns;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A lab with one endpoint on each host, for tests about the paths between them. */
final class MeshLab implements AutoCloseable {
  private static final int TRANSFER_BYTES = 1 << 18;
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int REPORTED_EVENTS = 40;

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
  record Connection(Socket client, Socket server, Supplier<String> diagnostics)
      implements AutoCloseable {
    void transfer() throws IOException {
      try {
        echoBlocks();
      } catch (SocketTimeoutException e) {
        throw new AssertionError("the connection stalled\n" + diagnostics.get(), e);
      }
    }

    private void echoBlocks() throws IOException {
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
    capBackoff(endpoints.get(from - 1));
    capBackoff(target);
    try (NetworkNamespace here = NetworkNamespace.open(endpoints.get(from - 1).netns());
        NetworkNamespace there = NetworkNamespace.open(target.netns());
        ServerSocket listener = there.call(() -> new ServerSocket(0, 1, target.address()))) {
      var connection =
          new Connection(
              here.call(() -> new Socket(target.address(), listener.getLocalPort())),
              listener.accept(),
              this::recentEvents);
      connection.client().setSoTimeout(TIMEOUT_MILLIS);
      connection.server().setSoTimeout(TIMEOUT_MILLIS);
      return connection;
    }
  }

  /**
   * TCP's exponential backoff can double an outage, so a path that recovered in half the timeout
   * could still miss it. Linux has the cap from 6.15.
   */
  private static void capBackoff(Attached endpoint) {
    try (NetworkNamespace namespace = NetworkNamespace.open(endpoint.netns())) {
      Netns.sh(
          namespace,
          """
          cd /proc/sys/net/ipv4
          [ ! -e tcp_rto_max_ms ] || { echo 1000 >tcp_rto_max_ms && echo 255 >tcp_retries2; }
          """);
    }
  }

  private String recentEvents() {
    return IntStream.rangeClosed(1, lab.hosts())
        .mapToObj(host -> "host" + host + ":\n" + recentEvents(host))
        .collect(Collectors.joining("\n"));
  }

  private String recentEvents(int host) {
    try {
      List<EventView> events = lab.client(host).events(0).events();
      return events.stream()
          .skip(Math.max(0, events.size() - REPORTED_EVENTS))
          .map(e -> String.join(" ", e.time(), e.type(), e.subject(), e.cause()))
          .collect(Collectors.joining("\n"));
    } catch (ApiException e) {
      return e.toString();
    }
  }

  @Override
  public void close() throws IOException {
    lab.close();
  }
}
