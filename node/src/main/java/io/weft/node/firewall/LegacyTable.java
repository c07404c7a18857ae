package io.weft.node.firewall;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.Sockets;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A table of iptables-legacy, read from the kernel without a subprocess or the xtables lock. The
 * layouts are those of ip_tables.h and ip6_tables.h.
 *
 * @param family {@code ip} or {@code ip6}
 */
public record LegacyTable(String family, String name) {
  private static final int SOL_IPV6 = 41;
  private static final int GET_INFO = 64;
  private static final int GET_ENTRIES = 65;
  private static final int INFO_BYTES = 84;
  private static final int INFO_SIZE = 80;
  private static final int NAME_BYTES = 32;
  private static final int FIRST_ENTRY = 40;
  private static final int COUNTER_BYTES = 16;
  private static final int INVERT_IN_DEVICE = 1;

  /**
   * The standard target's verdict for ACCEPT. A verdict that is not negative is a jump's offset.
   */
  private static final int ACCEPT = -2;

  /**
   * A rule or a chain's policy.
   *
   * @param chain empty for the built-in chains
   * @param source the one address that it matches, or empty; likewise {@code destination}
   * @param anySource whether it matches all source addresses
   * @param exceptDevice the input device that it excludes, or empty
   * @param bytes its matches and target, in ISO 8859-1, without counters and offsets
   */
  public record Entry(
      String chain,
      String source,
      String destination,
      boolean anySource,
      String exceptDevice,
      boolean acceptsAll,
      String bytes) {}

  /** The tables of the calling thread's network namespace. */
  public static List<LegacyTable> all() {
    List<LegacyTable> tables = new ArrayList<>();
    for (String family : List.of("ip", "ip6")) {
      try {
        Files.readAllLines(Path.of("/proc/thread-self/net", family + "_tables_names"))
            .forEach(name -> tables.add(new LegacyTable(family, name)));
      } catch (IOException _) {
        // The kernel lacks this backend.
      }
    }
    return tables;
  }

  /** Whether the table may do anything. Merely listing a table creates it, empty. */
  boolean hasRules() {
    try {
      return !entries().stream().allMatch(Entry::acceptsAll);
    } catch (LibcException _) {
      return true;
    }
  }

  /**
   * Reads the table.
   *
   * @throws LibcException EAGAIN if it changed meanwhile
   */
  public List<Entry> entries() {
    boolean ipv6 = family.equals("ip6");
    int address = ipv6 ? 16 : 4;
    int selectors = ipv6 ? 136 : 84; // struct ip6t_ip6 or ipt_ip
    int inverted = ipv6 ? 132 : 83;
    int header = (ipv6 ? 152 : 96) + COUNTER_BYTES;
    ByteBuffer table = ByteBuffer.wrap(read(ipv6)).order(ByteOrder.nativeOrder());
    List<Entry> entries = new ArrayList<>();
    String chain = "";
    for (int at = FIRST_ENTRY; at < table.limit(); at += table.getChar(at + selectors + 6)) {
      int target = at + table.getChar(at + selectors + 4);
      int end = at + table.getChar(at + selectors + 6);
      String targetName = string(table, target + 2);
      if (targetName.equals("ERROR")) { // heads a user-defined chain, and ends the table
        chain = string(table, target + NAME_BYTES);
        continue;
      }
      int verdict = targetName.isEmpty() ? table.getInt(target + NAME_BYTES) : 0;
      if (verdict > 0) {
        table.putInt(target + NAME_BYTES, 0);
      }
      entries.add(
          new Entry(
              chain,
              isAll(table, at + 2 * address, address, -1) ? text(table, at, address) : "",
              isAll(table, at + 3 * address, address, -1) ? text(table, at + address, address) : "",
              isAll(table, at + 2 * address, address, 0),
              (table.get(at + inverted) & INVERT_IN_DEVICE) == 0
                  ? ""
                  : string(table, at + 4 * address),
              verdict == ACCEPT && target == at + header && isAll(table, at, selectors, 0),
              text(table, at, selectors) + text(table, at + header, end - at - header)));
    }
    return entries;
  }

  private byte[] read(boolean ipv6) {
    int level = ipv6 ? SOL_IPV6 : 0;
    int socket =
        Sockets.socket(
            ipv6 ? Sockets.AF_INET6 : Sockets.AF_INET,
            Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC,
            0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment info = arena.allocate(INFO_BYTES, Integer.BYTES);
      info.setString(0, name);
      Sockets.getsockopt(socket, level, GET_INFO, info);
      int size = info.get(ValueLayout.JAVA_INT, INFO_SIZE);
      MemorySegment entries = arena.allocate((long) FIRST_ENTRY + size, Long.BYTES);
      entries.setString(0, name);
      entries.set(ValueLayout.JAVA_INT, NAME_BYTES, size);
      Sockets.getsockopt(socket, level, GET_ENTRIES, entries);
      return entries.toArray(ValueLayout.JAVA_BYTE);
    } finally {
      Descriptors.close(socket);
    }
  }

  private static boolean isAll(ByteBuffer table, int at, int length, int value) {
    return IntStream.range(at, at + length).allMatch(i -> table.get(i) == value);
  }

  private static String text(ByteBuffer table, int at, int length) {
    return StandardCharsets.ISO_8859_1.decode(table.slice(at, length)).toString();
  }

  private static String string(ByteBuffer table, int at) {
    int end = at;
    while (table.get(end) != 0) {
      end++;
    }
    return text(table, at, end - at);
  }
}
