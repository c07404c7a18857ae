package io.weft.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weft.overlay.agent.control.Problem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests on the wire, and collectors that misbehave. The lab's OtlpTest has a real one. */
@Timeout(120)
class OtlpExporterTest {
  private record Request(Headers headers, ByteString body) {}

  /** A flush limit for tests of the last request's content, which must not depend on speed. */
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
  private volatile HttpHandler response = exchange -> exchange.sendResponseHeaders(200, -1);
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/metrics",
        exchange -> {
          requests.add(
              new Request(
                  exchange.getRequestHeaders(), ByteString.readFrom(exchange.getRequestBody())));
          response.handle(exchange);
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private OtlpSettings settings(String keys, String... variables) {
    return OtlpSettingsTest.settings(
        "otlp: {endpoint: 'http://127.0.0.1:%d', interval: 1d, timeout: 1h, %s}"
            .formatted(server.getAddress().getPort(), keys),
        variables);
  }

  private String failure(String keys, String... variables) {
    return new OtlpClient(settings(keys, variables)).send(new byte[] {42}).orElse("");
  }

  private void respond(int status, String type, byte[] body) {
    response =
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", type);
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
          }
        };
  }

  @Test
  void requestsCarryTheHeadersAndAreCompressed(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("headers"), "A: x:y\r\n\nB: file\n");
    assertThat(failure("headersFile: " + file, "HEADERS=b=variable", "COMPRESSION=gzip")).isEmpty();
    Request request = requests.take();
    assertThat(request.headers().get("A")).containsExactly("x:y");
    assertThat(request.headers().get("B")).containsExactly("variable");
    assertThat(new GZIPInputStream(request.body().newInput()).readAllBytes()).containsExactly(42);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void filesMayBeSavedAsOnWindows(String charset, @TempDir Path directory) throws Exception {
    Charset encoding = Charset.forName(charset);
    Path headers = Files.writeString(directory.resolve("headers"), "\uFEFFA: 1\r\nB: 2", encoding);
    assertThat(failure("headersFile: " + headers)).isEmpty();
    assertThat(requests.take().headers())
        .containsEntry("A", List.of("1"))
        .containsEntry("B", List.of("2"));

    KeyStore roots =
        KeyStore.getInstance(
            Path.of(System.getProperty("java.home"), "lib/security/cacerts").toFile(),
            (char[]) null);
    byte[] root = roots.getCertificate(roots.aliases().nextElement()).getEncoded();
    String pem =
        "\uFEFF-----BEGIN CERTIFICATE-----\r\n%s\r\n-----END CERTIFICATE-----"
            .formatted(Base64.getMimeEncoder().encodeToString(root));
    assertThat(failure("certificate: " + Files.writeString(directory.resolve("ca"), pem, encoding)))
        .isEmpty();
  }

  @Test
  void badCredentialsSendNothingAndAreNotQuoted(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("headers"), "secret\n");
    assertThat(failure("headersFile: " + file)).contains("a header").doesNotContain("secret");
    assertThat(failure("", "HEADERS=a=secret%0Ab")).contains("a header").doesNotContain("secret");
    assertThat(failure("headersFile: " + directory)).isEqualTo("cannot read " + directory);
    assertThat(failure("certificate: " + file)).contains("cannot read PEM");
    assertThat(requests).isEmpty();
  }

  @Test
  void everyKindOfRefusalIsAFailure() {
    respond(401, "text/plain", "bad key: secret".getBytes(UTF_8));
    assertThat(failure("")).isEqualTo("HTTP status 401");
    respond(307, "text/plain", new byte[1]);
    assertThat(failure("")).isEqualTo("HTTP status 307");
    respond(200, "text/html", new byte[1]);
    assertThat(failure("")).contains("web page");
    respond(200, "text/plain", new byte[100_000]);
    assertThat(failure("")).contains("exceeds");
    respond(200, "application/x-protobuf", new byte[] {10, 2, 8, 7});
    assertThat(failure("")).isEqualTo("it rejected 7 data points");
    respond(200, "application/x-protobuf", new byte[] {10, 0});
    assertThat(failure("")).isEmpty();
  }

  @Test
  void aResponseThatNeverEndsTimesOutAndLeavesNoThreads() throws Exception {
    response =
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().flush();
        };
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    for (int i = 0; i < 5; i++) {
      assertThat(failure("", "TIMEOUT=50")).isEqualTo("no response within 50 ms");
    }
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("HttpClient") && !before.contains(thread)) {
        assertThat(thread.join(Duration.ofSeconds(50))).as(thread.getName()).isTrue();
      }
    }
  }

  @Test
  void closingDoesNotWaitForAHangingCollector() throws Exception {
    response = _ -> {};
    var meters = new CompositeMeterRegistry();
    var exporter = new OtlpExporter(settings(""), meters).start(() -> {});
    meters.counter("events").increment();
    exporter.close(); // the request's own timeout is an hour
    assertThat(awaitProblem(exporter)).endsWith("interrupted");
  }

  @Test
  void aFailedRefreshIsReported() throws Exception {
    Runnable stuck =
        () -> {
          throw new IllegalStateException("stuck");
        };
    var exporter =
        new OtlpExporter(
                settings("", "OTEL_METRIC_EXPORT_INTERVAL=100"), new CompositeMeterRegistry())
            .start(stuck);
    try {
      assertThat(awaitProblem(exporter)).contains("cannot sample");
    } finally {
      exporter.close();
    }
  }

  private static String awaitProblem(OtlpExporter exporter) throws InterruptedException {
    List<Problem> problems = new ArrayList<>();
    while (problems.isEmpty()) {
      Thread.sleep(10);
      exporter.problems(problems::add);
    }
    return problems.getFirst().message();
  }

  @Test
  void countersHaveTheChosenTemporality() throws Exception {
    var meters = new CompositeMeterRegistry();
    var exporter =
        new OtlpExporter(settings("temporality: delta", "OTEL_METRIC_EXPORT_INTERVAL=300"), meters)
            .start(() -> meters.counter("events").increment());
    try {
      UnknownFieldSet message = UnknownFieldSet.parseFrom(requests.take().body());
      for (int field : new int[] {1, 2, 2, 7}) { // resource_metrics, scope_metrics, metrics, sum
        message =
            UnknownFieldSet.parseFrom(message.getField(field).getLengthDelimitedList().getFirst());
      }
      assertThat(message.getField(2).getVarintList()).as("TEMPORALITY_DELTA").containsExactly(1L);
    } finally {
      exporter.close();
    }
  }

  @Test
  void deltasAddUpToALastingCounterAcrossRestartsAndResets(@TempDir Path directory)
      throws Exception {
    double total = 0;
    // The readings of each agent. A new agent reads zero at first, and 5 follows a reset.
    for (double[] readings : new double[][] {{100, 130}, {0, 150, 5}, {0}, {12}}) {
      var page = new SimpleMeterRegistry();
      var meters = new CompositeMeterRegistry().add(page);
      // One long step: Micrometer repeats a step's delta if its export is delayed into the next.
      var exporter =
          new OtlpExporter(settings("temporality: delta"), meters)
              .continuing(directory.resolve("readings"), page);
      var denied = new CounterFamily(meters, "weft.policy.denied.packets", "", "policy");
      for (double reading : readings) {
        denied.update(Map.of("db", (long) reading));
        for (var registry : meters.getRegistries()) {
          registry.get("weft.policy.denied.packets").functionCounter().count(); // as a poll does
        }
      }
      exporter.close(PATIENT);
      total += delta(requests.take());
    }
    assertThat(total).isEqualTo(150 + 12);
  }

  private static double delta(Request request) throws IOException {
    UnknownFieldSet message = UnknownFieldSet.parseFrom(request.body());
    for (int field : new int[] {1, 2, 2, 7, 1}) { // down to the sum's first data point
      message =
          UnknownFieldSet.parseFrom(message.getField(field).getLengthDelimitedList().getFirst());
    }
    double delta = Double.longBitsToDouble(message.getField(4).getFixed64List().getFirst());
    assertThat(delta).isNotNegative();
    return delta;
  }

  @Test
  void anEndedStateIsMarkedAsHavingNoValue() throws Exception {
    var exporter = new OtlpExporter(settings(""), new CompositeMeterRegistry());
    exporter.state("weft.warning", "", Map.of(Tags.of("code", "isolated"), 1));
    exporter.start(() -> {}).close(PATIENT);
    UnknownFieldSet point = UnknownFieldSet.parseFrom(requests.take().body());
    for (int field : new int[] {1, 2, 2, 5, 1}) { // resource, scope, metrics, gauge, data_points
      point = UnknownFieldSet.parseFrom(point.getField(field).getLengthDelimitedList().getFirst());
    }
    assertThat(point.getField(4).getFixed64List()).as("as_double").containsExactly(0L);
    assertThat(point.getField(8).getVarintList()).as("NO_RECORDED_VALUE").containsExactly(1L);
  }

  @Test
  void anEndedStateIsZeroUntilThatIsDelivered() {
    var meters = new SimpleMeterRegistry();
    var exports = new AtomicLong();
    var gauge = new StateGauge(meters, "state", "", exports::get);
    gauge.update(Map.of(Tags.of("state", "up"), 2));
    for (long delivered : new long[] {7, 7, 8}) {
      exports.set(delivered);
      gauge.update(Map.of());
      assertThat(meters.get("state").gauge().value()).isZero();
    }
    exports.set(9);
    gauge.update(Map.of());
    assertThat(meters.getMeters()).isEmpty();
  }
}
