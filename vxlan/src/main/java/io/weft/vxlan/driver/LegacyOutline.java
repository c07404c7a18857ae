package io.weft.vxlan.driver;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.Sockets;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * The tables of iptables-legacy, for which the kernel sends no change notifications. Reading a
 * table's outline needs neither a subprocess nor the xtables lock.
 */
enum LegacyOutline {
  IPV4("ip_tables_names", Sockets.AF_INET, 0),
  IPV6("ip6_tables_names", Sockets.AF_INET6, 41);

  /** IPT_SO_GET_INFO and {@code struct ipt_getinfo} (ip_tables.h); ip6_tables.h has the same. */
  private static final int GET_INFO = 64;

  private static final int INFO_BYTES = 84;

  private final Path names;
  private final int family;
  private final int level;

  LegacyOutline(String names, int family, int level) {
    this.names = Path.of("/proc/thread-self/net", names);
    this.family = family;
    this.level = level;
  }

  /**
   * Summarizes both families' tables of this name in the calling thread's network namespace: where
   * chains begin and end, and how many rules of how many bytes there are. A chain's policy is not
   * in it.
   */
  static String outlines(String table) {
    return IPV4.outline(table) + "/" + IPV6.outline(table);
  }

  /** The family's program, without the suffix of a backend. */
  String program() {
    return this == IPV6 ? "ip6tables" : "iptables";
  }

  boolean exists(String table) {
    return !outline(table).isEmpty();
  }

  private String outline(String table) {
    try {
      // To ask for a table that is not there would make it.
      return Files.readAllLines(names).contains(table) ? info(table) : "";
    } catch (IOException | LibcException e) {
      return ""; // a kernel without such tables
    }
  }

  private String info(String table) {
    int socket = Sockets.socket(family, Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC, 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment info = arena.allocate(INFO_BYTES, Integer.BYTES);
      info.setString(0, table);
      Sockets.getsockopt(socket, level, GET_INFO, info);
      return HexFormat.of().formatHex(info.toArray(ValueLayout.JAVA_BYTE));
    } finally {
      Descriptors.close(socket);
    }
  }
}
