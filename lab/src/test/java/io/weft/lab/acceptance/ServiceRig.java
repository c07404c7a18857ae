package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.testing.Requests;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** A dual-stack network with backend {@code bN} on each host N, and a client on host 1. */
public final class ServiceRig implements AutoCloseable {
  static final String NETWORK = "balanced";
  public static final String TIMEOUT = "SocketTimeoutException";
  private static final int TIMEOUT_MILLIS = 15_000;
  private static final int PROBE_MILLIS = 1_500;

  final List<Attached> endpoints = new ArrayList<>();
  final List<TestBackend> servers = new ArrayList<>();
  final Attached client;
  private final AcceptanceLab lab;

  ServiceRig(AcceptanceLab lab) throws Exception {
    this.lab = lab;
    lab.client(1).createNetwork(NetworkCreation.overlay(NETWORK, "10.171.0.0/16", "fd00:171::/64"));
    Path netns = lab.lab().newEndpointNamespace();
    client =
        new Attached(
            1,
            lab.client(1)
                .attach(
                    new AttachRequest(
                        NETWORK,
                        netns.toString(),
                        null,
                        "client",
                        new TreeMap<>(Map.of("app", "client")),
                        null,
                        null,
                        true,
                        null,
                        null)),
            netns);
    for (int host = 1; host <= lab.hosts(); host++) {
      endpoints.add(
          lab.attach(
              host,
              NETWORK,
              "b" + host,
              Map.of("app", "web", "version", host == 3 ? "canary" : "stable")));
      servers.add(new TestBackend(endpoints.getLast()));
    }
    lab.untilAllPing(endpoints);
  }

  /** Creates a service on TCP and UDP port 80 through the CLI, and waits until it responds. */
  ServiceView create(String name, String flags) throws Exception {
    weft(
        "service create "
            + name
            + " --network "
            + NETWORK
            + " --select app=web --port 80:8080 --port 80:8080/udp "
            + flags);
    until(
        name + " has all backends",
        () ->
            Objects.requireNonNull(lab.client(1).service(name).backends()).stream()
                .allMatch(BackendView::active));
    // The kernel lags the API, and a backend that arrives late takes over source-hash clients.
    until(
        "nftables has all backends",
        () -> {
          String rules = lab.sh(1, "nft list ruleset inet");
          return endpoints.stream()
              .allMatch(e -> rules.contains(" " + e.view().ip() + " . " + TestBackend.PORT));
        });
    ServiceView service = lab.client(1).service(name);
    until(name + " responds", () -> probe(client.netns(), service.ip(), 80).startsWith("b"));
    return service;
  }

  String weft(String command) throws Exception {
    var outcome = lab.weft(1, command.strip().split(" ", -1));
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome.out();
  }

  /** Waits until two rounds of connections give exactly these backends, or errors, twice. */
  static void untilRound(Path from, String ip, int port, String... round) throws Exception {
    List<String> expected =
        Stream.of(round).flatMap(name -> Stream.of(name, name)).sorted().toList();
    List<String> seen = new ArrayList<>();
    try {
      until(
          ip + " leads to " + List.of(round),
          () -> {
            seen.clear();
            expected.forEach(_ -> seen.add(backend(probe(from, ip, port))));
            return seen.stream().sorted().toList().equals(expected);
          });
    } catch (AssertionError e) {
      throw new AssertionError("the last responses were " + seen, e);
    }
  }

  void untilRound(ServiceView service, String... round) throws Exception {
    untilRound(client.netns(), service.ip(), 80, round);
  }

  static String backend(String response) {
    return response.split(" ", -1)[0];
  }

  /**
   * Like {@link #ask(Path, String, int)}, but soon gives up connecting. A busy machine can cause
   * that timeout, so use this only to poll, or where the connection must be dropped.
   */
  public static String probe(Path from, String ip, int port) {
    return ask(from, ip, port, PROBE_MILLIS);
  }

  /** Like {@link #ask(DatagramSocket)}, with a short timeout for polling or an expected drop. */
  public static String probe(DatagramSocket socket) {
    return ask(socket, PROBE_MILLIS);
  }

  /** The response on a new connection, or the kind of error. */
  public static String ask(Path from, String ip, int port) {
    return ask(from, ip, port, TIMEOUT_MILLIS);
  }

  private static String ask(Path from, String ip, int port, int connectMillis) {
    try (Socket socket = connect(from, ip, port, connectMillis)) {
      return ask(socket);
    } catch (IOException e) {
      return e.getClass().getSimpleName();
    }
  }

  public static String ask(Socket socket) throws IOException {
    socket.getOutputStream().write('\n');
    return String.valueOf(
        new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine());
  }

  /** Sends a datagram that needs fragmenting. */
  public static String ask(DatagramSocket socket) {
    return ask(socket, TIMEOUT_MILLIS);
  }

  private static String ask(DatagramSocket socket, int timeoutMillis) {
    try {
      socket.setSoTimeout(timeoutMillis);
      DatagramPacket packet = new DatagramPacket(new byte[3_000], 3_000);
      socket.send(packet);
      socket.receive(packet);
      return new String(packet.getData(), 0, packet.getLength(), US_ASCII).strip();
    } catch (IOException e) {
      return e.getClass().getSimpleName();
    }
  }

  public static Socket connect(Path from, String ip, int port) throws IOException {
    return connect(from, ip, port, TIMEOUT_MILLIS);
  }

  private static Socket connect(Path from, String ip, int port, int connectMillis)
      throws IOException {
    Socket socket = inside(from, () -> SocketChannel.open().socket());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(new InetSocketAddress(InetAddress.ofLiteral(ip), port), connectMillis);
    return socket;
  }

  public static DatagramSocket flow(Path from, String ip, int port) throws IOException {
    DatagramSocket socket = inside(from, DatagramSocket::new);
    socket.connect(InetAddress.ofLiteral(ip), port);
    return socket;
  }

  static <T> T inside(Path netns, Callable<T> work) {
    try (NetworkNamespace namespace = NetworkNamespace.open(netns)) {
      return namespace.call(work);
    }
  }

  void applyPolicy(PolicyRuleView rule) {
    lab.client(1)
        .applyPolicy(
            Requests.policy(NETWORK, NETWORK, new TreeMap<>(Map.of("app", "web")), List.of(rule)));
  }

  /** Removes the network's services, policy and connections. */
  void reset() {
    servers.forEach(TestBackend::disconnect);
    ApiClient api = lab.client(1);
    api.services().services().stream()
        .filter(s -> s.network().equals(NETWORK))
        .forEach(s -> api.removeService(s.name()));
    api.policies().policies().stream()
        .filter(p -> p.network().equals(NETWORK))
        .forEach(p -> api.removePolicy(p.name()));
  }

  @Override
  public void close() throws IOException {
    for (TestBackend server : servers) {
      server.close();
    }
  }
}
