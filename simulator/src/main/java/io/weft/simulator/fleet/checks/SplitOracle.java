package io.weft.simulator.fleet.checks;

import io.weft.overlay.registry.TrafficSplit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Computes what a split should do from the scenario's labels, without the agent's rotation code.
 */
record SplitOracle(TrafficSplit split) {
  private static final double ROUNDING = 1e-9;

  /** Stands for the value of a backend without the label. No split can list it. */
  private static final String UNLABELLED = ",";

  String value(Container backend) {
    return backend.order.labels().getOrDefault(split.label(), UNLABELLED);
  }

  int share(String value) {
    return split.shares().getOrDefault(value, 0);
  }

  boolean withdraws(Container backend) {
    return split.shares().getOrDefault(value(backend), 1) == 0;
  }

  /**
   * Describes a label value that gets the wrong fraction of connections.
   *
   * @param fractions of the connections, by the backend that the kernel's tables lead to
   * @param healthy the backends whose groups must get their shares
   */
  Optional<String> violation(Map<Container, Double> fractions, List<Container> healthy) {
    Map<String, Double> actual = new TreeMap<>();
    healthy.forEach(backend -> actual.put(value(backend), 0.0));
    fractions.forEach((backend, part) -> actual.merge(value(backend), part, Double::sum));
    Map<String, Integer> due = new TreeMap<>();
    split
        .shares()
        .forEach((value, share) ->
            due.merge(actual.containsKey(value) ? value : UNLABELLED, share, Integer::sum));
    due.keySet().retainAll(actual.keySet());
    double total = due.values().stream().mapToInt(Integer::intValue).sum();
    if (total == 0) {
      return Optional.empty(); // any working backend that the split does not list may stand in
    }
    return actual.entrySet().stream()
        .filter(e -> Math.abs(e.getValue() - due.getOrDefault(e.getKey(), 0) / total) > ROUNDING)
        .findFirst()
        .map(e ->
            "with split %s sends %s%% to %s"
                .formatted(
                    split,
                    Math.rint(e.getValue() * 1_000) / 10,
                    e.getKey().equals(UNLABELLED)
                        ? "backends without the label"
                        : "'" + e.getKey() + "'"));
  }
}
