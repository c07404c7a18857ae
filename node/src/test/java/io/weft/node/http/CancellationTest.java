package io.weft.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.collect.Cancellation;
import io.weft.node.api.ApiClient;
import io.weft.node.testing.ListedAgent;
import io.weft.overlay.input.YamlDocument;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the real server does with a request whose client disconnects. */
final class CancellationTest {
  private final Work work = new Work();
  private Path socket;
  private ApiServer server;

  public static final class Work {
    final Semaphore started = new Semaphore(0);
    final Semaphore ended = new Semaphore(0);
    final CompletableFuture<Boolean> proceed = new CompletableFuture<>();

    @Route(value = "GET /v1/endless", summary = "", description = "")
    public String parseForever() {
      started.release();
      try {
        while (!proceed.isDone()) {
          var _ = YamlDocument.parse("a: b");
        }
        return "";
      } finally {
        ended.release();
      }
    }

    @Route(value = "POST /v1/write", summary = "", description = "")
    public String write() {
      started.release();
      proceed.join();
      Cancellation.check();
      ended.release();
      return "";
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) {
    socket = directory.resolve("s");
    Router router = new ListedAgent().router();
    router.add(work);
    server = ApiServer.start(socket, router);
  }

  @AfterEach
  void stop() {
    work.proceed.complete(true);
    server.close();
  }

  @Test
  void computationsShareTheCarriersAndEndWithTheirConnections() throws Exception {
    List<SocketChannel> clients = new ArrayList<>();
    while (clients.size() <= Runtime.getRuntime().availableProcessors()) {
      clients.add(begin("GET /v1/endless"));
    }
    assertThat(new ApiClient(socket).members().members()).isNotEmpty();
    assertThat(work.ended.availablePermits()).isZero();

    for (SocketChannel client : clients) {
      client.close();
      assertThat(work.ended.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void aWriteOutlivesItsConnection() throws Exception {
    try (SocketChannel client = begin("POST /v1/write")) {
      client.shutdownOutput();
      assertThat(client.read(ByteBuffer.allocate(1))).as("the server has closed").isNegative();
    }
    work.proceed.complete(true);

    assertThat(work.ended.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
  }

  private SocketChannel begin(String request) throws IOException, InterruptedException {
    SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    client.write(StandardCharsets.UTF_8.encode(request + " HTTP/1.1\r\n\r\n"));
    assertThat(work.started.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    return client;
  }
}
