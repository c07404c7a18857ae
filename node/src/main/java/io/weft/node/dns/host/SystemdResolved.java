package io.weft.node.dns.host;

import io.weft.linux.process.Subprocess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Routes a domain to a link's DNS server. systemd-resolved keeps these settings across its own
 * restarts, and drops them with the link.
 */
final class SystemdResolved {
  private static final String BUS = "/run/dbus/system_bus_socket";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private SystemdResolved() {}

  /**
   * Whether systemd-resolved is available. The bus must listen in this network namespace.
   * Otherwise, as in a lab, the link's index would mean another link to systemd-resolved.
   */
  static boolean isPresent() throws IOException {
    if (!Files.isDirectory(Path.of("/run/systemd/resolve"))) {
      return false;
    }
    try (Stream<String> sockets =
        Files.lines(Path.of("/proc/thread-self/net/unix"), StandardCharsets.ISO_8859_1)) {
      return sockets.anyMatch(line -> line.endsWith(BUS));
    }
  }

  /**
   * Routes a domain to a link's server. Changes nothing if the link already has the server, which
   * is set last.
   */
  static void route(String link, String domain, String server) throws IOException {
    if (!resolvectl("dns", link).endsWith(" " + server)) {
      resolvectl("domain", link, "~" + domain);
      resolvectl("default-route", link, "no");
      resolvectl("dnssec", link, "no");
      resolvectl("dnsovertls", link, "no");
      resolvectl("dns", link, server);
    }
  }

  static void revert(String link) throws IOException {
    resolvectl("revert", link);
  }

  private static String resolvectl(String... arguments) throws IOException {
    Subprocess result =
        Subprocess.run(
            Stream.concat(Stream.of("resolvectl"), Stream.of(arguments)).toList(), TIMEOUT);
    String output = result.output().strip();
    if (result.exitCode() != 0) {
      throw new IOException("resolvectl failed: " + output.lines().findFirst().orElse(""));
    }
    return output;
  }
}
