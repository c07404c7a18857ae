package io.weft.node.metrics;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.weft.node.api.WeftVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;

/**
 * Posts to a collector. Unlike Micrometer's sender, this limits a request's total time and the size
 * of its response, and can trust a private CA. Each request reads the files again, so that
 * credentials can rotate.
 */
final class OtlpClient {
  private static final int MAX_RESPONSE_BYTES = 64 * 1024;
  private static final String NO_TUNNEL_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

  /**
   * The cause of a failed request. It omits the response's body, which may quote credentials.
   *
   * @param undelivered whether the collector has surely stored nothing
   */
  private record Failure(String cause, boolean undelivered) {}

  private final OtlpSettings settings;

  /** Whether the next export starts with the proxy. Each failure switches the route. */
  private volatile boolean proxied;

  OtlpClient(OtlpSettings settings) {
    this.settings = settings;
    proxied = settings.proxy.isPresent();
    if (proxied && System.getProperty(NO_TUNNEL_SCHEMES) == null) {
      System.setProperty(NO_TUNNEL_SCHEMES, ""); // or the JDK drops Basic credentials from CONNECT
    }
  }

  /**
   * Posts the metrics, and returns the cause of any failure. If the proxy fails, this tries the
   * direct route, because the proxy variables may be meant for other programs.
   */
  Optional<String> send(byte[] metrics) {
    long start = System.nanoTime();
    Optional<Failure> first = post(metrics, settings.timeoutMillis);
    if (first.isEmpty() || settings.proxy.isEmpty()) {
      return first.map(Failure::cause);
    }
    String cause = switchRoute(first.get());
    long left = settings.timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    return first.get().undelivered() && left > 0
        ? post(metrics, left).map(second -> cause + "; " + switchRoute(second))
        : Optional.of(cause);
  }

  /** Returns the failure's cause with its route. */
  private String switchRoute(Failure failure) {
    String route = proxied ? "through the proxy " + settings.proxy.orElseThrow() : "directly";
    proxied = !proxied;
    return route + ", " + failure.cause();
  }

  private Optional<Failure> post(byte[] metrics, long timeoutMillis) {
    try {
      HttpResponse<byte[]> response = exchange(request(metrics), timeoutMillis);
      int status = response.statusCode();
      return status / 100 == 2
          ? rejections(response).map(cause -> new Failure(cause, false))
          : failure("HTTP status " + status, status != 504);
    } catch (TimeoutException _) {
      return failure("no response within " + timeoutMillis + " ms", false);
    } catch (ExecutionException e) {
      return switch (e.getCause()) {
        case ConnectException _, HttpConnectTimeoutException _ ->
            failure("cannot resolve the name or connect", true);
        case null, default -> {
          String cause = "%.200s".formatted(e.getCause());
          String refusal = cause.replaceFirst(".*Tunnel failed, got:", "HTTP status"); // of CONNECT
          yield failure(
              refusal, !refusal.equals(cause) || e.getCause() instanceof SSLHandshakeException);
        }
      };
    } catch (IOException | RuntimeException e) {
      return failure(String.valueOf(e.getMessage()), false);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return failure("interrupted", false);
    }
  }

  private static Optional<Failure> failure(String cause, boolean undelivered) {
    return Optional.of(new Failure(cause, undelivered));
  }

  private HttpResponse<byte[]> exchange(HttpRequest request, long timeoutMillis)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (settings.proxy.isPresent()) { // leaves time for the other route
      builder.connectTimeout(Duration.ofMillis(settings.timeoutMillis / 2 + 1));
    }
    if (proxied) {
      builder.proxy(ProxySelector.of(settings.proxy.orElseThrow().address));
    }
    HttpClient client =
        (settings.certificate.isEmpty() ? builder : builder.sslContext(trust())).build();
    try {
      return client
          .sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES))
          .get(timeoutMillis, TimeUnit.MILLISECONDS);
    } finally {
      client.shutdownNow();
    }
  }

  private HttpRequest request(byte[] metrics) throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(settings.url);
    request.setHeader("User-Agent", "weft/" + WeftVersion.current());
    try {
      if (!settings.headersFile.isEmpty()) {
        Files.readAllLines(Path.of(settings.headersFile)).stream()
            .filter(line -> !line.isBlank())
            .map(line -> line.split(":", 2))
            .forEach(header -> request.setHeader(header[0].strip(), header[1].strip()));
      }
      settings.headers.forEach(request::setHeader);
    } catch (IOException e) {
      throw new IOException("cannot read " + settings.headersFile, e);
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) { // would quote the header
      throw new IOException("a header is not a valid 'Name: value', or is reserved, such as Host");
    }
    settings
        .proxy
        .filter(proxy -> proxied && !proxy.authorization.isEmpty())
        .ifPresent(proxy -> request.setHeader("Proxy-Authorization", proxy.authorization));
    request.setHeader("Content-Type", "application/x-protobuf");
    if (settings.gzip) {
      request.setHeader("Content-Encoding", "gzip");
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try (var out = settings.gzip ? new GZIPOutputStream(body) : body) {
      out.write(metrics);
    }
    return request.POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray())).build();
  }

  private SSLContext trust() throws IOException {
    try (var pem = Files.newInputStream(Path.of(settings.certificate))) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (var ca : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        store.setCertificateEntry("ca" + store.size(), ca);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("cannot read PEM certificates from " + settings.certificate, e);
    }
  }

  /** Reads {@code partial_success.rejected_data_points}; each is field 1 of its message. */
  private static Optional<String> rejections(HttpResponse<byte[]> response) throws IOException {
    String type = response.headers().firstValue("Content-Type").orElse("");
    if (!type.contains("protobuf")) {
      return type.contains("html") ? Optional.of("the URL is a web page") : Optional.empty();
    }
    var partial = UnknownFieldSet.parseFrom(response.body()).getField(1).getLengthDelimitedList();
    return UnknownFieldSet.parseFrom(ByteString.copyFrom(partial))
        .getField(1)
        .getVarintList()
        .stream()
        .filter(count -> count > 0)
        .findAny()
        .map(count -> "it rejected " + count + " data points");
  }
}
