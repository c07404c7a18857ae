package io.weft.simulator.report;

import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.history.ClientHistory;
import io.weft.simulator.history.ClientHistory.Anomaly;
import io.weft.simulator.history.ClientHistory.ClientCall;
import io.weft.simulator.history.ClientHistory.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Selects the calls of a test's histories for the report. */
final class Histories {
  private static final int MAX_CALLS = 10_000;

  /** The calls that the page shows, and the number of others. */
  record Selection(List<ClientCall> calls, int leftOut) {}

  private final List<ClientHistory> keys = new ArrayList<>();

  void add(ClientHistory key) {
    keys.add(key);
  }

  /** The anomaly that failed the run. One whose error the test caught does not count. */
  Optional<Anomaly> anomaly(RunResult result) {
    return blamed(result).flatMap(ClientHistory::anomaly);
  }

  private Optional<ClientHistory> blamed(RunResult result) {
    return keys.reversed().stream()
        .filter(key -> key.anomaly().filter(anomaly -> caused(anomaly, result)).isPresent())
        .findFirst();
  }

  private static boolean caused(Anomaly anomaly, RunResult result) {
    return result.violations().stream().anyMatch(v -> v.detail().contains(anomaly.headline()));
  }

  /** The calls that explain the failure, and then those nearest to it. */
  Selection select(RunResult result) {
    Optional<ClientHistory> blamed = blamed(result);
    long focus = anomaly(result).map(Anomaly::atNanos).orElse(result.virtualNanos());
    List<ClientCall> all =
        keys.stream().flatMap(key -> key.calls(blamed.equals(Optional.of(key))).stream()).toList();
    Comparator<ClientCall> relevance =
        Comparator.comparing((ClientCall call) -> call.role() == Role.NONE)
            .thenComparingLong(call -> Math.abs(call.fromNanos() - focus));
    List<ClientCall> kept =
        IntStream.range(0, all.size())
            .boxed()
            .sorted(Comparator.comparing(all::get, relevance))
            .limit(MAX_CALLS)
            .sorted() // calls that start at one time keep their order
            .map(all::get)
            .sorted(Comparator.comparingLong(ClientCall::fromNanos))
            .toList();
    return new Selection(kept, all.size() - kept.size());
  }
}
