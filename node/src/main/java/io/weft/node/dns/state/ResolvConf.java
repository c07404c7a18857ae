package io.weft.node.dns.state;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the name servers from resolv.conf(5). */
public final class ResolvConf {
  private static final Logger LOG = LoggerFactory.getLogger(ResolvConf.class);
  private static final Pattern NAMESERVER =
      Pattern.compile("(?m)^[ \\t]*nameserver[ \\t]+([^\\s#;]+)");
  private static final int MAX_SERVERS = 3;
  private static final int MAX_BYTES = 65_536;

  private ResolvConf() {}

  /** Parses server addresses, skipping invalid and surplus entries as libc and Docker do. */
  public static List<InetAddress> servers(Stream<String> entries) {
    return entries.flatMap(ResolvConf::parse).limit(MAX_SERVERS).toList();
  }

  /** Reads a file's name servers; none if it is unreadable. */
  public static List<InetAddress> nameservers(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
      return servers(NAMESERVER.matcher(text).results().map(match -> match.group(1)));
    } catch (IOException e) {
      LOG.debug("event=resolv-conf-unreadable cause=\"{}\"", e.toString());
      return List.of();
    }
  }

  /** Empty if the text is not an address. */
  public static Stream<InetAddress> parse(String address) {
    try {
      return Stream.of(InetAddress.ofLiteral(address));
    } catch (IllegalArgumentException e) {
      return Stream.empty();
    }
  }
}
