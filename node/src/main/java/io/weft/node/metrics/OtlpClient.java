package io.weft.node.metrics;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.weft.node.api.WeftVersion;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.InputText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Posts to a collector. Unlike Micrometer's sender, this limits a request's total time and the size
 * of its response, and can trust a private CA. Each request reads the files again, so that
 * credentials can rotate.
 */
final class OtlpClient {
  private static final int MAX_RESPONSE_BYTES = 64 * 1024;
  private static final int MAX_HEADERS_KIB = 64;
  private static final int MAX_CERTIFICATES_KIB = 4 * 1024;
  private static final String NO_TUNNEL_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

  private final OtlpSettings settings;

  OtlpClient(OtlpSettings settings) {
    this.settings = settings;
    if (settings.proxy.isPresent() && System.getProperty(NO_TUNNEL_SCHEMES) == null) {
      System.setProperty(NO_TUNNEL_SCHEMES, ""); // or the JDK drops Basic credentials from CONNECT
    }
  }

  /**
   * Posts the metrics, and returns the cause of any failure. The cause omits the response's body,
   * which may quote credentials.
   */
  Optional<String> send(byte[] metrics) {
    String route = settings.proxy.map(proxy -> "through the proxy " + proxy + ", ").orElse("");
    return post(metrics).map(cause -> route + cause);
  }

  private Optional<String> post(byte[] metrics) {
    try {
      HttpResponse<byte[]> response = exchange(request(metrics));
      int status = response.statusCode();
      return status / 100 == 2 ? rejections(response) : Optional.of("HTTP status " + status);
    } catch (TimeoutException _) {
      return Optional.of("no response within " + settings.timeoutMillis + " ms");
    } catch (ExecutionException e) {
      return Optional.of(
          e.getCause() instanceof ConnectException
              ? "cannot resolve the name or connect"
              : "%.200s"
                  .formatted(e.getCause())
                  .replaceFirst(".*Tunnel failed, got:", "HTTP status"));
    } catch (IOException | RuntimeException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.of("interrupted");
    }
  }

  private HttpResponse<byte[]> exchange(HttpRequest request)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    settings.proxy.ifPresent(proxy -> builder.proxy(ProxySelector.of(proxy.address)));
    HttpClient client =
        (settings.certificate.isEmpty() ? builder : builder.sslContext(trust())).build();
    try {
      return client
          .sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES))
          .get(settings.timeoutMillis, TimeUnit.MILLISECONDS);
    } finally {
      client.shutdownNow();
    }
  }

  private HttpRequest request(byte[] metrics) throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(settings.url);
    request.setHeader("User-Agent", "weft/" + WeftVersion.current());
    try {
      if (!settings.headersFile.isEmpty()) {
        InputText.read(Path.of(settings.headersFile), MAX_HEADERS_KIB)
            .lines()
            .filter(line -> !line.isBlank())
            .map(line -> line.split(":", 2))
            .forEach(header -> request.setHeader(header[0].strip(), header[1].strip()));
      }
      settings.headers.forEach(request::setHeader);
    } catch (InputException e) {
      throw new IOException(settings.headersFile + " " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IOException("cannot read " + settings.headersFile, e);
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) { // would quote the header
      throw new IOException("a header is not a valid 'Name: value', or is reserved, such as Host");
    }
    settings
        .proxy
        .filter(proxy -> !proxy.authorization.isEmpty())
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
    try {
      String text = InputText.read(Path.of(settings.certificate), MAX_CERTIFICATES_KIB);
      var pem = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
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
    } catch (IOException | InputException | GeneralSecurityException e) {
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
