package io.weft.vxlan.driver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads the IPsec drop counters, by the kernel's own names for the causes
 * (Documentation/networking/xfrm_proc.rst).
 */
final class XfrmDrops {
  private static final Path FILE = Path.of("/proc/self/net/xfrm_stat");

  private XfrmDrops() {}

  /**
   * Reads the counters of the process's network namespace; empty where the kernel does not count
   * them.
   */
  static SortedMap<String, Long> read() {
    try {
      return parse(Files.readString(FILE));
    } catch (IOException e) {
      return new TreeMap<>();
    }
  }

  static SortedMap<String, Long> parse(String text) {
    SortedMap<String, Long> drops = new TreeMap<>();
    for (String line : text.lines().toList()) {
      String[] columns = line.strip().split("\\s+", -1);
      if (columns.length == 2) {
        drops.put(columns[0], Long.parseLong(columns[1]));
      }
    }
    return drops;
  }
}
