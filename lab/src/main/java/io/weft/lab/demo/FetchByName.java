package io.weft.lab.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.Optional;
import javax.naming.NamingException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** The demo step that serves a page on one endpoint and fetches it by name from another. */
final class FetchByName {
  private static final String RESOLVER = "dns://127.0.0.11/";
  private static final int HTTP_PORT = 80;
  private static final int TIMEOUT_MILLIS = 30_000;

  private FetchByName() {}

  /** Fetches from host 2's endpoint on host 1's, and describes the result. */
  static String run(NetworkSteps network) throws IOException {
    String name = NetworkSteps.endpointName(2);
    String page = "hello from host 2";
    try (NetworkNamespace client = network.openEndpoint(1);
        NetworkNamespace remote = network.openEndpoint(2)) {
      HttpServer server = remote.call(() -> serve(page));
      try {
        Polling.await(
            "host 1 resolves " + name, () -> client.call(() -> resolve(name)).isPresent());
        String address = client.call(() -> resolve(name)).orElseThrow();
        String body = client.call(() -> get(address));
        if (!body.equals(page)) {
          throw new IOException(
              "http://%s returned '%s', expected '%s'".formatted(name, body, page));
        }
        return "host 1 fetched http://%s (%s): \"%s\"".formatted(name, address, body);
      } finally {
        server.stop(0);
      }
    }
  }

  private static HttpServer serve(String page) throws IOException {
    byte[] body = page.getBytes(UTF_8);
    HttpServer server = HttpServer.create(new InetSocketAddress(HTTP_PORT), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return server;
  }

  /** Uses the JDK's DNS client, because InetAddress would follow this machine's resolv.conf. */
  @SuppressWarnings("BanJNDI") // a fixed dns: URL, which yields only strings
  private static Optional<String> resolve(String name) throws NamingException {
    DirContext dns = new InitialDirContext();
    try {
      var record = dns.getAttributes(RESOLVER + name, new String[] {"A"}).get("A");
      return record == null ? Optional.empty() : Optional.of(record.get().toString());
    } catch (NamingException _) {
      return Optional.empty(); // the resolver is starting, or gossip has not delivered the name
    } finally {
      dns.close();
    }
  }

  private static String get(String address) throws IOException {
    URLConnection connection =
        URI.create("http://" + address).toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestProperty("Connection", "close"); // a pooled socket would pin the namespace
    try (InputStream body = connection.getInputStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
