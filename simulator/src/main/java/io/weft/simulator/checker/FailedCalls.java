package io.weft.simulator.checker;

import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Filters out calls that ended in {@code fail}, which had no effect and excuse nothing. */
final class FailedCalls {
  private FailedCalls() {}

  /** Keeps failed nemesis operations, which may have had a partial effect. */
  static List<Operation> without(List<Operation> history) {
    Map<String, Long> open = new TreeMap<>();
    Set<Long> refused = new TreeSet<>();
    for (Operation line : history) {
      if (line.type() == OperationType.INVOKE) {
        open.put(line.process(), line.index());
      } else if (line.type() == OperationType.FAIL && !line.process().equals(Operation.NEMESIS)) {
        refused.add(open.getOrDefault(line.process(), line.index()));
        refused.add(line.index());
      }
    }
    return history.stream().filter(line -> !refused.contains(line.index())).toList();
  }
}
