package io.weft.simulator.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Each host's worst state in any peer's view, over time. Stored as changes, so healthy hosts cost
 * little.
 */
final class Lanes {
  /** Worst first. */
  private static final List<String> RANKS = List.of("failed", "suspect", "left", "alive");

  private static final String UNKNOWN = "unknown";
  private static final int MAX_CHANGES = 200_000;

  record Change(long atNanos, int host, String state) {}

  /** The number of observers, by host and state. */
  private final Map<Integer, Map<String, Integer>> beliefs = new TreeMap<>();

  private final Map<Integer, String> worst = new TreeMap<>();
  private final List<Change> changes = new ArrayList<>();
  private long leftOut;

  /** Sets a host's initial state in this many views. */
  void begin(int host, String state, int others) {
    beliefs.computeIfAbsent(host, _ -> new TreeMap<>()).put(state, others);
    worst.put(host, state);
    changes.add(new Change(0, host, state));
  }

  /** Records a change in one observer's view. Null means unknown. */
  void changed(long atNanos, int host, @Nullable String before, @Nullable String now) {
    Map<String, Integer> counts = beliefs.computeIfAbsent(host, _ -> new TreeMap<>());
    if (before != null) {
      counts.merge(before, -1, Integer::sum);
    }
    if (now != null) {
      counts.merge(now, 1, Integer::sum);
    }
    String state =
        RANKS.stream().filter(rank -> counts.getOrDefault(rank, 0) > 0).findFirst().orElse(UNKNOWN);
    if (state.equals(worst.put(host, state))) {
      return;
    }
    if (changes.size() < MAX_CHANGES) {
      changes.add(new Change(atNanos, host, state));
    } else {
      leftOut++;
    }
  }

  /** The number of changes dropped at the limit. */
  long leftOut() {
    return leftOut;
  }

  /** The changes in chronological order. */
  List<Change> changes() {
    return changes;
  }
}
