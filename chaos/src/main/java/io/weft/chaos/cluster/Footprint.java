package io.weft.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A process's resource usage.
 *
 * @param residentBytes VmRSS in proc(5)
 * @param openFiles including sockets and pipes
 */
public record Footprint(long residentBytes, long openFiles) {
  private static final String RESIDENT = "VmRSS:";
  private static final int KIB = 1024;

  /**
   * Measures a process's current resource usage.
   *
   * @param process its directory in a /proc
   * @throws IOException when it has ended
   */
  public static Footprint of(Path process) throws IOException {
    long resident = 0;
    for (String line : Files.readAllLines(process.resolve("status"))) {
      if (line.startsWith(RESIDENT)) {
        resident = KIB * Long.parseLong(line.replaceAll("\\D", ""));
      }
    }
    try (Stream<Path> files = Files.list(process.resolve("fd"))) {
      return new Footprint(resident, files.count());
    }
  }
}
