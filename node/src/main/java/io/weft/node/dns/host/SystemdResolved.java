package io.weft.node.dns.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Routes a domain to a link's DNS server. systemd-resolved keeps these settings across its own
 * restarts, and drops them with the link.
 */
final class SystemdResolved {
  private static final String BUS = "/run/dbus/system_bus_socket";
  private static final int TIMEOUT_SECONDS = 10;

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
    ProcessBuilder command = new ProcessBuilder("resolvectl").redirectErrorStream(true);
    command.command().addAll(List.of(arguments));
    Process process = command.start();
    try {
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("resolvectl timed out");
      }
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.exitValue() != 0) {
        throw new IOException("resolvectl failed: " + output.lines().findFirst().orElse(""));
      }
      return output;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      process.destroyForcibly();
    }
  }
}
