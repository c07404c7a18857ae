package io.weft.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The forward proxy that {@code http_proxy}, {@code https_proxy} and {@code no_proxy} select. */
final class OtlpProxy {
  /**
   * Laxer than {@link URI}, which refuses a raw {@code @} in a password and {@code _} in a name.
   */
  private static final Pattern SYNTAX =
      Pattern.compile(
          "(?i)(?:http://|(?!\\w+://))(?:(?<user>.*)@)?(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?/?");

  final InetSocketAddress address;

  /** The value of {@code Proxy-Authorization}; empty without credentials. */
  final String authorization;

  private OtlpProxy(String text) {
    Matcher url = SYNTAX.matcher(text);
    if (!url.matches()) {
      throw new IllegalArgumentException();
    }
    int port = url.group("port") == null ? 80 : Integer.parseInt(url.group("port"));
    address = InetSocketAddress.createUnresolved(url.group("host"), port);
    String user = url.group("user");
    authorization = user == null ? "" : basic(user.contains(":") ? user : user + ":");
  }

  private static String basic(String credentials) {
    String escaped = credentials.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
    return "Basic "
        + Base64.getEncoder().encodeToString(URLDecoder.decode(escaped, UTF_8).getBytes(UTF_8));
  }

  /**
   * The proxy for a URL, if it has one.
   *
   * @throws IllegalArgumentException if the variable is not the URL of an HTTP proxy
   */
  static Optional<OtlpProxy> of(URI url, Map<String, String> environment) {
    String scheme = url.getScheme().toLowerCase(Locale.ROOT);
    String proxy = variable(environment, scheme + "_proxy");
    String host = url.getHost().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]|\\.$", "");
    int port = url.getPort() >= 0 ? url.getPort() : scheme.equals("https") ? 443 : 80;
    String exempt = "localhost,127.0.0.0/8,::1,0.0.0.0,::," + variable(environment, "no_proxy");
    boolean direct =
        proxy.isEmpty()
            || Stream.of(exempt.toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
                .anyMatch(entry -> matches(entry, host, port));
    return direct ? Optional.empty() : Optional.of(new OtlpProxy(proxy));
  }

  private static String variable(Map<String, String> environment, String name) {
    String lower = environment.getOrDefault(name, "").strip();
    return lower.isEmpty()
        ? environment.getOrDefault(name.toUpperCase(Locale.ROOT), "").strip()
        : lower;
  }

  /** Whether an entry of {@code no_proxy} covers the host. Names are not resolved. */
  private static boolean matches(String entry, String host, int port) {
    String pattern = entry.replaceFirst("^(\\[.*]|[^:]+):" + port + "$", "$1");
    pattern = pattern.replaceAll("^\\*?\\.|[\\[\\]]|\\.$", "");
    if (!host.matches("[\\d.]+|.*:.*")) {
      return pattern.equals("*") || ("." + host).endsWith("." + pattern);
    }
    try {
      IpAddress address = IpAddress.of(InetAddress.ofLiteral(host));
      return pattern.equals("*")
          || (pattern.contains("/")
                  ? IpPrefix.parse(pattern)
                  : IpPrefix.host(InetAddress.ofLiteral(pattern)))
              .contains(address);
    } catch (IllegalArgumentException _) {
      return false; // a name
    }
  }

  /** Omits the credentials. */
  @Override
  public String toString() {
    return address.getHostString() + ":" + address.getPort();
  }
}
