package io.weft.simulator.report;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts view entries by state at the end of each second. */
final class ViewCounts {
  private final Map<String, Long> now = new TreeMap<>();
  private final Map<Integer, Map<String, Long>> bySecond = new TreeMap<>();
  private int second;

  /** Records a change; null means absent. */
  void changed(int atSecond, @Nullable String before, @Nullable String after) {
    closeUntil(atSecond);
    add(before, -1);
    add(after, 1);
  }

  void add(@Nullable String state, long many) {
    if (state != null) {
      now.merge(state, many, Long::sum);
    }
  }

  private void closeUntil(int atSecond) {
    for (; second < atSecond; second++) {
      bySecond.put(second, new TreeMap<>(now));
    }
  }

  Map<Integer, Map<String, Long>> until(int lastSecond) {
    closeUntil(lastSecond + 1);
    return bySecond;
  }
}
