package io.weft.node.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the name servers from resolv.conf(5). */
final class ResolvConf {
  private static final Logger LOG = LoggerFactory.getLogger(ResolvConf.class);
  private static final Pattern NAMESERVER =
      Pattern.compile("(?m)^[ \\t]*nameserver[ \\t]+([^\\s#;]+)");
  private static final int MAX_SERVERS = 3;
  private static final int PORT = 53;

  private ResolvConf() {}

  /** Skips invalid entries, as libc does. An unreadable file has no servers. */
  static List<InetSocketAddress> nameservers(Path file) {
    try {
      return NAMESERVER
          .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
          .results()
          .flatMap(match -> parse(match.group(1)))
          .limit(MAX_SERVERS)
          .toList();
    } catch (IOException e) {
      LOG.debug("event=resolv-conf-unreadable cause=\"{}\"", e.toString());
      return List.of();
    }
  }

  private static Stream<InetSocketAddress> parse(String address) {
    try {
      return Stream.of(new InetSocketAddress(InetAddress.ofLiteral(address), PORT));
    } catch (IllegalArgumentException e) {
      return Stream.empty();
    }
  }
}
