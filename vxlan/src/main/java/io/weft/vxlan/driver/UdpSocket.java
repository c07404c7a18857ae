package io.weft.vxlan.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** One line of /proc/net/udp (Documentation/networking/proc_net_tcp.rst has the columns). */
record UdpSocket(String address, int port, int uid, long inode) {
  private static final Pattern COLUMNS = Pattern.compile("\\s+");

  boolean wildcard() {
    return address.chars().allMatch(c -> c == '0');
  }

  boolean isOn(InetAddress local) {
    return address.equals(hex(local));
  }

  /**
   * Whether the socket has no inode. Newer kernels show none for in-kernel sockets, such as those
   * of VXLAN devices.
   */
  boolean hasNoInode() {
    return inode == 0;
  }

  /** The target of this socket's links in /proc/PID/fd. */
  String link() {
    return "socket:[" + inode + "]";
  }

  /** The UDP sockets of the calling thread's network namespace. */
  static List<UdpSocket> all() {
    List<UdpSocket> found = new ArrayList<>();
    for (String file : List.of("udp", "udp6")) {
      Path path = Path.of("/proc/thread-self/net", file);
      if (!Files.exists(path)) {
        continue; // A kernel without IPv6.
      }
      try (var lines = Files.lines(path)) {
        lines.skip(1).map(UdpSocket::parse).forEach(found::add);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + path, e);
      }
    }
    return found;
  }

  private static UdpSocket parse(String line) {
    String[] columns = COLUMNS.split(line.strip(), -1);
    int colon = columns[1].indexOf(':');
    return new UdpSocket(
        columns[1].substring(0, colon),
        Integer.parseInt(columns[1].substring(colon + 1), 16),
        Integer.parseUnsignedInt(columns[7]),
        Long.parseLong(columns[9]));
  }

  /** Formats an address as in /proc/net/udp: 32-bit words in host byte order. */
  private static String hex(InetAddress address) {
    byte[] bytes = address.getAddress();
    StringBuilder text = new StringBuilder();
    for (int word = 0; word < bytes.length; word += 4) {
      for (int i = 3; i >= 0; i--) {
        text.append(String.format(Locale.ROOT, "%02X", bytes[word + i]));
      }
    }
    return text.toString();
  }
}
