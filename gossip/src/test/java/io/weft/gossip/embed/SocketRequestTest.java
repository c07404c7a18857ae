package io.weft.gossip.embed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.Request;
import io.weft.gossip.RequestException;
import io.weft.gossip.RequestException.Reason;
import io.weft.security.identity.NodeId;
import io.weft.security.secret.ClusterSecret;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Direct requests over TLS on loopback. */
@Timeout(300)
class SocketRequestTest {
  private static final ClusterSecret SECRET = ClusterSecret.generate("test");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final byte[] SMALL = {7};

  private Membership client;
  private Membership server;
  private NodeId serverId;

  private static Membership start(String name) throws Exception {
    return Membership.builder(name, SECRET)
        .bind(new PeerAddress(InetAddress.getLoopbackAddress(), 0))
        .config(GossipConfig.defaults().withSuspicion(100_000, 1, 4))
        .drainTimeout(TIMEOUT)
        .start();
  }

  @BeforeEach
  void join() throws Exception {
    client = start("client");
    server = start("server");
    server.handle("echo", request -> completedFuture(request.payload()));
    client.join(server.self().address().toString());
    serverId = awaitMember("server");
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private NodeId awaitMember(String name) throws Exception {
    CompletableFuture<NodeId> id = new CompletableFuture<>();
    client.listen(event -> {
      if (event.member().name().equals(name)) {
        id.complete(event.member().id());
      }
    });
    return id.get();
  }

  private CompletableFuture<byte[]> request(String name, byte[] payload) {
    return client.request(serverId, name, payload, TIMEOUT);
  }

  private static String failure(CompletableFuture<?> call, Reason reason) {
    RequestException error = (RequestException) call.handle((_, e) -> e).join();
    assertThat(error.reason()).isEqualTo(reason);
    return error.getMessage();
  }

  /** The transport would close a link that had to queue all these bytes. */
  @Test
  @Tag("ci")
  void largestPayloadsShareTheLinkWithGossip() throws Exception {
    byte[] payload = new byte[Request.MAX_PAYLOAD_BYTES];
    new Random(1).nextBytes(payload);
    client.put("too large for a datagram", new byte[10_000]);
    do {
      List<CompletableFuture<byte[]>> calls =
          Stream.generate(() -> request("echo", payload)).limit(5).toList();
      for (var call : calls) {
        assertThat(Arrays.mismatch(call.get(), payload)).isEqualTo(-1);
      }
    } while (server.records("too").values().stream().allMatch(records -> records.isEmpty()));
    assertThat(server.dropped()).isEmpty();
  }

  @Test
  void handlersAndCallbacksMayBlockOnFurtherRequests() {
    client.handle("back", request -> completedFuture(request.payload()));
    server.handle(
        "forward",
        r -> completedFuture(server.request(r.from(), "back", r.payload(), TIMEOUT).join()));
    var calls =
        Stream.generate(
                () -> request("forward", SMALL).thenApply(first -> request("echo", first).join()))
            .limit(1_000)
            .toList();
    calls.forEach(call -> assertThat(call.join()).isEqualTo(SMALL));
  }

  @Test
  void blockedHandlerRespondsWhileItsMemberLeaves() throws Exception {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<byte[]> database = new CompletableFuture<>();
    server.handle(
        "work",
        _ -> {
          started.complete(true);
          return completedFuture(database.join());
        });
    var work = request("work", SMALL);
    started.get();
    Thread leaving = Thread.startVirtualThread(server::leave);
    while (request("echo", SMALL).handle((_, error) -> error == null).get()) {
      Thread.sleep(1);
    }
    assertThat(failure(client.send(serverId, "echo", SMALL, TIMEOUT), Reason.UNREACHABLE))
        .contains("it is leaving", "not delivered");
    database.complete(new byte[Request.MAX_PAYLOAD_BYTES]);
    leaving.join();
    assertThat(work.get().length).isEqualTo(Request.MAX_PAYLOAD_BYTES);
  }

  @Test
  void failuresNameTheirCause() {
    server.handle(
        "throws",
        _ -> {
          throw new IllegalStateException("sold out");
        });
    server.handle("null", _ -> completedFuture(null));
    server.handle("huge", _ -> completedFuture(new byte[Request.MAX_PAYLOAD_BYTES + 1]));
    server.handle("never", _ -> new CompletableFuture<>());
    assertThat(failure(request("throws", SMALL), Reason.HANDLER_FAILED))
        .startsWith("request 'throws' to server failed")
        .endsWith("sold out (may have been delivered)");
    assertThat(failure(request("null", SMALL), Reason.HANDLER_FAILED)).contains("is null");
    assertThat(failure(request("huge", SMALL), Reason.HANDLER_FAILED)).contains("4 MiB");
    NodeId stranger = NodeId.ofBytes(new byte[NodeId.BYTES]);
    assertThat(failure(client.request(stranger, "echo", SMALL, TIMEOUT), Reason.UNREACHABLE))
        .contains("not a member");
    var open = request("never", SMALL);
    client.close();
    assertThat(failure(open, Reason.CLOSED)).contains("has stopped");
  }

  @Test
  void invalidArgumentsAreRefused() {
    for (String name : List.of("", "a\n", "é".repeat(65), "\ud800")) {
      assertThatIllegalArgumentException().isThrownBy(() -> request(name, SMALL).join());
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> request("echo", new byte[Request.MAX_PAYLOAD_BYTES + 1]).join());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.request(serverId, "echo", SMALL, Duration.ZERO).join());
  }

  @Test
  @Tag("ci")
  void memberOfTheLastReleaseResponds(@TempDir Path directory) throws Exception {
    Process old = startReleased(directory, "member.join(args[1]);");
    try {
      NodeId id = awaitMember("old");
      for (Membership from : List.of(client, client, server)) { // a seed link twice, then a new one
        while (from.members().size() < 3) {
          Thread.sleep(20);
        }
        assertThat(failure(from.request(id, "echo", SMALL, TIMEOUT), Reason.NO_HANDLER))
            .contains("echo");
      }
    } finally {
      old.destroyForcibly().waitFor();
    }
  }

  @Test
  @Tag("ci")
  void memberOfTheLastReleaseGetsMessagesAndIsDrained(@TempDir Path directory) throws Exception {
    CompletableFuture<String> refusal = new CompletableFuture<>();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    server.handle(
        "work",
        _ -> {
          started.complete(true);
          return response;
        });
    CompletableFuture<String> result = new CompletableFuture<>();
    client.handle("refusal", r -> report(refusal, r));
    client.handle("result", r -> report(result, r));
    String program =
        """
        var timeout = Duration.ofMinutes(2);
        var events = new CountDownLatch(1_000);
        var told = new CompletableFuture<io.weft.gossip.Request>();
        member.listenEvents(event -> { if (event.name().equals("evict")) events.countDown(); });
        member.handle("go", r -> { told.complete(r); return CompletableFuture.completedFuture(new byte[9]); });
        member.join(args[1]);
        var server = told.get().from();
        while (member.members().size() < 3) Thread.sleep(20);
        var client = member.members().stream().filter(m -> m.name().equals("client")).findAny().get().id();
        for (int i = 0; i < 50; i++) member.event("ready", new byte[0]);
        var work = member.request(server, "work", new byte[0], timeout);
        Throwable error = null;
        while (error == null) error = member.request(server, "echo", new byte[0], timeout).handle((r, e) -> e).get();
        member.request(client, "refusal", error.getMessage().getBytes(), timeout);
        events.await();
        member.request(client, "result", work.get(), timeout);
        """;
    CountDownLatch ready = new CountDownLatch(50);
    server.listenEvents(_ -> ready.countDown());
    Process old = startReleased(directory, program);
    try {
      while (server.member("old").isEmpty()) {
        Thread.sleep(20);
      }
      server.send(server.member("old").orElseThrow().id(), "go", SMALL, TIMEOUT).get();
      started.get();
      ready.await();
      for (int i = 0; i < 1_000; i++) { // most are too many for gossip, and must be pulled
        server.event("evict", SMALL);
      }
      Thread leaving = Thread.startVirtualThread(server::leave);
      assertThat(refusal.get()).contains("it is leaving", "not delivered");
      response.complete("done".getBytes(UTF_8));
      leaving.join();
      assertThat(result.get()).isEqualTo("done");
    } finally {
      old.destroyForcibly().waitFor();
    }
  }

  private static CompletableFuture<byte[]> report(CompletableFuture<String> text, Request request) {
    text.complete(new String(request.payload(), UTF_8));
    return completedFuture(SMALL);
  }

  /**
   * Starts the member "old" of the last release, whose program gets the client's address as
   * args[1].
   */
  private Process startReleased(Path directory, String program) throws Exception {
    String launcher = System.getenv().getOrDefault("WEFT_RELEASED", "");
    new Prerequisite("released")
        .require(!launcher.isEmpty(), "set WEFT_RELEASED to the last release's launcher");
    Path libraries = Path.of(launcher).resolveSibling("target/dist/lib");
    assertThat(libraries).as("the build of WEFT_RELEASED").isDirectory();
    Path source =
        Files.writeString(
            directory.resolve("Old.java"),
            """
            void main(String[] args) throws Exception {
              var secret = io.weft.security.secret.ClusterSecret.parse(args[0]);
              var port = new io.weft.gossip.PeerAddress(InetAddress.getLoopbackAddress(), 0);
              var builder = io.weft.gossip.embed.Membership.builder("old", secret);
              try (var member = builder.bind(port).start()) {
                PROGRAM
                System.in.read();
              }
            }
            """
                .replace("PROGRAM", program));
    return Programs.command(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            libraries + "/*",
            source.toString(),
            SECRET.format(),
            client.self().address().toString())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("log").toFile())
        .start();
  }
}
