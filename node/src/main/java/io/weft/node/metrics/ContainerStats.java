package io.weft.node.metrics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.ContainerStatsView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringTokenizer;

/**
 * Reads the kernel's TCP and interface counters in the endpoints' network namespaces. It keeps no
 * descriptor between calls, since that would keep a stopped container's namespace alive.
 */
public final class ContainerStats {
  private static final Path OWN_NAMESPACE = Path.of("/proc/thread-self/ns/net");
  private static final Path SNMP = Path.of("/proc/thread-self/net/snmp");
  private static final Path DEVICES = Path.of("/proc/thread-self/net/dev");
  private static final int RX_DROPPED_COLUMN = 3;
  private static final int TX_DROPPED_COLUMN = 11;
  private static final int ID_DIGITS = 12;

  /** A container with NET_ADMIN could otherwise slow every scrape by creating interfaces. */
  private static final int MAX_DEVICE_LINES = 256;

  private static final Comparator<LocalEndpoint> ORDER =
      Comparator.comparing((LocalEndpoint e) -> e.record().name())
          .thenComparing(e -> e.record().id());

  private record Inode(Object device, Object number) {
    static Inode of(Path path) throws IOException {
      Map<String, Object> stat = Files.readAttributes(path, "unix:dev,ino");
      return new Inode(stat.getOrDefault("dev", 0L), stat.getOrDefault("ino", 0L));
    }
  }

  private ContainerStats() {}

  /**
   * Returns one entry for each namespace other than the host's, ordered by name. This blocks, so it
   * must not run on the control thread.
   */
  public static List<ContainerStatsView> read(List<LocalEndpoint> endpoints) {
    List<LocalEndpoint> placed =
        endpoints.stream().filter(e -> !e.netns().isEmpty()).sorted(ORDER).toList();
    if (placed.isEmpty()) {
      return List.of();
    }
    // One thread visits all namespaces: a thread for each would cost more than the reads.
    try (NetworkNamespace host = NetworkNamespace.current()) {
      return host.call(() -> visit(placed));
    }
  }

  private static List<ContainerStatsView> visit(List<LocalEndpoint> endpoints) throws IOException {
    Inode host = Inode.of(OWN_NAMESPACE);
    Set<Inode> seen = new HashSet<>(Set.of(host));
    List<ContainerStatsView> all = new ArrayList<>();
    for (LocalEndpoint endpoint : endpoints) {
      try {
        Path path = Path.of(endpoint.netns());
        Inode inode = Inode.of(path);
        if (inode.device().equals(host.device()) && seen.add(inode)) {
          try (NetworkNamespace namespace = NetworkNamespace.open(path)) {
            namespace.enterForGood();
          }
          all.add(readHere(endpoint.record()));
        }
      } catch (IOException | LibcException _) {
        // The container has stopped, and its endpoint is yet to be released.
      }
    }
    return all;
  }

  private static ContainerStatsView readHere(EndpointRecord endpoint) throws IOException {
    // A line of names precedes each protocol's line of values.
    List<List<String>> tcp =
        Files.readAllLines(SNMP, ISO_8859_1).stream()
            .filter(line -> line.startsWith("Tcp:"))
            .map(ContainerStats::words)
            .toList();
    long rxDropped = 0;
    long txDropped = 0;
    // An interface's name can have any byte but a colon or white space.
    try (BufferedReader devices = Files.newBufferedReader(DEVICES, ISO_8859_1)) {
      String line;
      for (int i = 0; i < MAX_DEVICE_LINES && (line = devices.readLine()) != null; i++) {
        int colon = line.indexOf(':');
        if (colon >= 0) {
          List<String> columns = words(line.substring(colon + 1));
          rxDropped += Long.parseUnsignedLong(columns.get(RX_DROPPED_COLUMN));
          txDropped += Long.parseUnsignedLong(columns.get(TX_DROPPED_COLUMN));
        }
      }
    }
    return new ContainerStatsView(
        endpoint.name(),
        endpoint.id().substring(0, Math.min(ID_DIGITS, endpoint.id().length())),
        Long.parseUnsignedLong(tcp.get(1).get(tcp.get(0).indexOf("OutSegs"))),
        Long.parseUnsignedLong(tcp.get(1).get(tcp.get(0).indexOf("RetransSegs"))),
        rxDropped,
        txDropped);
  }

  private static List<String> words(String line) {
    List<String> words = new ArrayList<>();
    for (StringTokenizer rest = new StringTokenizer(line); rest.hasMoreTokens(); ) {
      words.add(rest.nextToken());
    }
    return words;
  }
}
