package io.weft.simulator.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * The sides of partitions over time. Hosts share a side if they are cut off from the same peers.
 */
final class Sides {
  /** One side, and the hosts that it cannot reach in at least one direction. */
  record Side(List<Integer> hosts, List<Integer> cutOffFrom) {}

  /** The sides from this time on; none once the network has healed. */
  record Change(long atNanos, List<Side> sides) {}

  private final List<Change> changes = new ArrayList<>();
  private final int[] hosts;
  private final BitSet[] cutOffFrom;

  Sides(int[] numbers) {
    hosts = Arrays.stream(numbers).sorted().toArray();
    cutOffFrom = new BitSet[Arrays.stream(hosts).max().orElse(0) + 1];
    Arrays.setAll(cutOffFrom, _ -> new BitSet());
  }

  boolean separates(int host, int other) {
    return cutOffFrom[host].get(other);
  }

  /**
   * Replaces the cut, and calls {@code flipped} for each ordered pair that it separates or joins.
   */
  void update(
      long atNanos, BiPredicate<Integer, Integer> cut, BiConsumer<Integer, Integer> flipped) {
    Map<BitSet, List<Integer>> groups = new LinkedHashMap<>();
    for (int host : hosts) {
      for (int other : hosts) {
        if ((cut.test(host, other) || cut.test(other, host)) != separates(host, other)) {
          cutOffFrom[host].flip(other);
          flipped.accept(host, other);
        }
      }
      if (!cutOffFrom[host].isEmpty()) {
        groups.computeIfAbsent(cutOffFrom[host], _ -> new ArrayList<>()).add(host);
      }
    }
    List<Side> sides = new ArrayList<>();
    groups.forEach((peers, side) -> sides.add(new Side(side, peers.stream().boxed().toList())));
    changes.add(new Change(atNanos, sides));
  }

  List<Change> changes() {
    return changes;
  }
}
