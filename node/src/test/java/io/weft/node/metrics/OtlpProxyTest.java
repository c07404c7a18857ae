package io.weft.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Netns;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** This needs a namespace, because a collector on a loopback address is exempt from the proxy. */
@Tag("netns")
class OtlpProxyTest {
  private static final String COLLECTOR = "198.51.100.1";

  private final AtomicInteger received = new AtomicInteger();

  @Test
  void nothingGoesDirectlyWhileTheProxyIsDown() throws IOException {
    try (NetworkNamespace host = namespace()) {
      Netns.sh(host, "ip link set lo up; ip address add " + COLLECTOR + "/32 dev lo");
      HttpServer collector = host.call(this::startCollector);
      try {
        OtlpClient proxied = client("other.test");
        for (int export = 0; export < 2; export++) {
          assertThat(send(host, proxied))
              .contains("through the proxy 127.0.0.1:3128, cannot resolve the name or connect");
        }
        assertThat(received).hasValue(0);

        assertThat(send(host, client("198.51.100.0/24"))).isEmpty();
        assertThat(received).hasValue(1);
      } finally {
        collector.stop(0);
      }
    }
  }

  private static NetworkNamespace namespace() {
    try {
      return NetworkNamespace.createPrivate();
    } catch (RuntimeException e) {
      throw Netns.skipOrFail(e);
    }
  }

  private HttpServer startCollector() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(COLLECTOR, 4318), 0);
    server.createContext(
        "/",
        exchange -> {
          received.incrementAndGet();
          exchange.sendResponseHeaders(200, -1);
        });
    server.start();
    return server;
  }

  private static OtlpClient client(String exempt) {
    return new OtlpClient(
        OtlpSettingsTest.settings(
            "otlp: {endpoint: 'http://%s:4318', interval: 1d, timeout: 1m}".formatted(COLLECTOR),
            "http_proxy=127.0.0.1:3128",
            "no_proxy=" + exempt));
  }

  /** The client's threads start during the call, and so inherit the namespace. */
  private static Optional<String> send(NetworkNamespace host, OtlpClient client) {
    return host.call(() -> client.send(new byte[] {42}));
  }
}
