package io.weft.node.services;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the sockets of the calling thread's network namespace from /proc. */
final class SocketTable {
  private static final int TIME_WAIT = 6;
  private static final int UNCONNECTED = 7;
  private static final int LISTEN = 10;
  private static final long TIME_WAIT_MILLIS = 60_000;
  private static final long MILLIS_PER_TICK = 10;

  private record Row(int port, boolean fromItself, int state, long timerMillis) {
    static Row parse(String line) {
      // slot: address:port address:port state tx:rx timer:ticks
      String[] fields = line.strip().split("[ :]+", 11);
      return new Row(
          Integer.parseInt(fields[2], 16),
          fields[1].equals(fields[3]),
          Integer.parseInt(fields[5], 16),
          Long.parseUnsignedLong(fields[9], 16) * MILLIS_PER_TICK);
    }

    boolean wasOpenWithin(long millis) {
      return state == TIME_WAIT
          ? TIME_WAIT_MILLIS - timerMillis <= millis
          : state != UNCONNECTED && state != LISTEN;
    }
  }

  private SocketTable() {}

  static boolean hasUdpListener(int port) throws IOException {
    return any("udp", row -> row.port() == port && row.state() == UNCONNECTED);
  }

  /**
   * Whether a port has a connection, or closed one recently. Those from the endpoint's own address
   * are health checks or a sidecar's, and do not count.
   */
  static boolean hasTcpClients(List<Integer> ports, long recentMillis) throws IOException {
    return any(
        "tcp",
        row -> ports.contains(row.port()) && !row.fromItself() && row.wasOpenWithin(recentMillis));
  }

  private static boolean any(String protocol, Predicate<Row> wanted) throws IOException {
    for (String table : List.of(protocol, protocol + "6")) {
      try (Stream<String> lines = Files.lines(Path.of("/proc/thread-self/net", table))) {
        if (lines.skip(1).map(Row::parse).anyMatch(wanted)) {
          return true;
        }
      } catch (NoSuchFileException _) {
        // IPv6 is disabled.
      }
    }
    return false;
  }
}
