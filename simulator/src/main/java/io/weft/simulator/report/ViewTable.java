package io.weft.simulator.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Each host's view of every other, at one byte per pair. */
final class ViewTable {
  /** Codes start at 1; 0 means unknown. */
  private static final List<String> STATES = List.of("alive", "suspect", "failed", "left");

  private final Map<Integer, byte[]> rows = new TreeMap<>();

  /** Sets a state and returns the previous one. Null means unknown. */
  @Nullable String put(int host, int other, @Nullable String state) {
    byte[] row = rows.getOrDefault(host, new byte[0]);
    if (other >= row.length) {
      row = Arrays.copyOf(row, Math.max(other + 1, 2 * row.length));
      rows.put(host, row);
    }
    int before = row[other];
    row[other] = (byte) (state == null ? 0 : STATES.indexOf(state) + 1);
    return before == 0 ? null : STATES.get(before - 1);
  }

  /** The state in which one host sees another, or null if it does not know that host. */
  @Nullable String get(int host, int other) {
    byte[] row = rows.get(host);
    return row == null || other >= row.length || row[other] == 0
        ? null
        : STATES.get(row[other] - 1);
  }

  List<Integer> knownTo(int host) {
    byte[] row = rows.getOrDefault(host, new byte[0]);
    List<Integer> known = new ArrayList<>();
    for (int other = 0; other < row.length; other++) {
      if (row[other] != 0) {
        known.add(other);
      }
    }
    return known;
  }
}
