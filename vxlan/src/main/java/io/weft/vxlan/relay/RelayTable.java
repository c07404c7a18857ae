package io.weft.vxlan.relay;

import io.weft.linux.ffi.SocketAddresses;
import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.desired.TunnelPath.Hop;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An immutable index of relay entries. Lookups allocate nothing. */
public final class RelayTable {
  public static final RelayTable EMPTY = new RelayTable(DesiredForwarding.NONE, _ -> false);

  /** An entry with its UDP hops as {@code struct sockaddr}; those of links are empty. */
  record Row(RelayEntry entry, MemorySegment from, MemorySegment to, @Nullable Policer policer) {}

  private static final Row[] NO_ROWS = {};

  private final boolean pathProbes;
  private final int[] spis;
  private final Row[][] rows;
  private final Map<RelayEntry.Limit, Policer> policers = new HashMap<>();

  /**
   * Indexes the entries. The first one for an SPI and a previous hop wins.
   *
   * @param own this host's inbound SPIs, which no entry may divert
   */
  public RelayTable(DesiredForwarding desired, IntPredicate own) {
    this(desired, own, Map.of());
  }

  private RelayTable(
      DesiredForwarding desired, IntPredicate own, Map<RelayEntry.Limit, Policer> inherited) {
    pathProbes = desired.pathProbes();
    Arena arena = Arena.ofAuto();
    SortedMap<Integer, List<Row>> bySpi = new TreeMap<>();
    for (RelayEntry entry : desired.relays()) {
      Policer policer = entry.limit().map(limit -> policer(limit, inherited)).orElse(null);
      Row row = new Row(entry, encode(arena, entry.from()), encode(arena, entry.to()), policer);
      if (entry.spi() != 0 && !own.test(entry.spi())) {
        bySpi.computeIfAbsent(entry.spi(), _ -> new ArrayList<>()).add(row);
      }
    }
    spis = bySpi.keySet().stream().mapToInt(Integer::intValue).toArray();
    rows = bySpi.values().stream().map(list -> list.toArray(NO_ROWS)).toArray(Row[][]::new);
  }

  /** The next table. It keeps the state of the rate limits, so that a new plan grants no burst. */
  public RelayTable next(DesiredForwarding desired, IntPredicate own) {
    return new RelayTable(desired, own, policers);
  }

  private Policer policer(RelayEntry.Limit limit, Map<RelayEntry.Limit, Policer> inherited) {
    return policers.computeIfAbsent(
        limit, _ -> inherited.getOrDefault(limit, new Policer(limit.bytesPerSecond())));
  }

  private static MemorySegment encode(Arena arena, Hop hop) {
    return hop instanceof TunnelPath.Udp(InetSocketAddress to)
        ? SocketAddresses.encode(arena, to.getAddress(), to.getPort())
        : MemorySegment.NULL;
  }

  /** The SPIs that it forwards. */
  public List<Integer> spis() {
    return IntStream.of(spis).boxed().toList();
  }

  boolean pathProbes() {
    return pathProbes;
  }

  @Nullable Row fromUdp(MemorySegment source, int spi) {
    for (Row row : rowsOf(spi)) {
      if (row.from().byteSize() > 0 && SocketAddresses.sameAddress(source, row.from())) {
        return row;
      }
    }
    return null;
  }

  @Nullable Row fromLink(String node, int spi) {
    for (Row row : rowsOf(spi)) {
      if (row.entry().from() instanceof TunnelPath.Link link && link.node().equals(node)) {
        return row;
      }
    }
    return null;
  }

  private Row[] rowsOf(int spi) {
    int index = Arrays.binarySearch(spis, spi);
    return index < 0 ? NO_ROWS : rows[index];
  }
}
