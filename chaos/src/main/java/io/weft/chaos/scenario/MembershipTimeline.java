package io.weft.chaos.scenario;

import io.weft.simulator.scenario.Cuts;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Derives detection and convergence times from membership views, identically for both runs. */
final class MembershipTimeline {
  private record Failure(long nanos, int observer, int subject) {}

  private final Scenario scenario;

  /** By running host, the hosts that it considers alive or suspect, itself included. */
  private final Map<Integer, Set<Integer>> views = new TreeMap<>();

  private final List<Failure> failures = new ArrayList<>();

  /** After each change, whether every view held exactly the running hosts. */
  private final TreeMap<Long, Boolean> agreement = new TreeMap<>(Map.of(Long.MIN_VALUE, false));

  /** When faults began or ended, by the time in the scenario. A real run may be late. */
  private final TreeMap<Long, Long> boundaries = new TreeMap<>();

  MembershipTimeline(Scenario scenario) {
    this.scenario = scenario;
  }

  synchronized void boundary(long scheduledMillis, long nanos) {
    boundaries.putIfAbsent(scheduledMillis, nanos);
  }

  synchronized double lagSeconds() {
    return boundaries.entrySet().stream()
        .mapToDouble(at -> at.getValue() / 1e9 - at.getKey() / 1e3)
        .max()
        .orElse(0);
  }

  synchronized void view(long nanos, int observer, Map<Integer, String> states) {
    Set<Integer> present = new TreeSet<>(Set.of(observer));
    states.forEach((host, state) -> {
      if (isPresent(state)) {
        present.add(host);
      }
    });
    Set<Integer> before = Objects.requireNonNullElse(views.put(observer, present), Set.of());
    if (!before.equals(present)) {
      before.stream()
          .filter(host -> states.containsKey(host) && !present.contains(host))
          .forEach(host -> failures.add(new Failure(nanos, observer, host)));
      changed(nanos);
    }
  }

  static boolean isPresent(String state) {
    return state.equals("alive") || state.equals("suspect");
  }

  synchronized void down(long nanos, int host) {
    if (views.remove(host) != null) {
      changed(nanos);
    }
  }

  private void changed(long nanos) {
    // Observers may report slightly out of order.
    agreement.put(
        Math.max(nanos, agreement.lastKey()),
        views.values().stream().allMatch(views.keySet()::equals));
  }

  /** The time from a fault's start until any host declares an affected host failed. */
  synchronized @Nullable Double detectionSeconds(FaultSpec fault) {
    Long began = boundaries.get(fault.atMillis());
    if (began == null) {
      return null;
    }
    boolean permanent = fault.effect() instanceof Effect.Crash && fault.forMillis() == 0;
    long until =
        permanent
            ? Long.MAX_VALUE
            : boundaryAfter(Math.max(fault.atMillis(), endMillis(fault) - 1));
    return failures.stream()
        .filter(failure ->
            failure.nanos() >= began && failure.nanos() < until && explains(fault, failure))
        .findFirst()
        .map(failure -> (failure.nanos() - began) / 1e9)
        .orElse(null);
  }

  private boolean explains(FaultSpec fault, Failure failure) {
    // The timeline does not know the leader, so any failure may be due to a fault that names it.
    FaultSpec resolved = fault.resolved(() -> FaultSpec.LEADER, scenario.hosts());
    BiPredicate<Integer, Integer> cuts = Cuts.of(resolved, scenario.hosts());
    return fault.hosts().contains(failure.subject())
        || fault.names(FaultSpec.LEADER)
        || cuts.test(failure.observer(), failure.subject())
        || cuts.test(failure.subject(), failure.observer());
  }

  /** From a fault's end until the views agree, if they do before another fault begins or ends. */
  synchronized @Nullable Double convergenceSeconds(FaultSpec fault) {
    Long ended = boundaries.get(endMillis(fault));
    Map.Entry<Long, Boolean> last =
        Objects.requireNonNull(agreement.lowerEntry(boundaryAfter(endMillis(fault))));
    return ended == null || !last.getValue() ? null : Math.max(0, last.getKey() - ended) / 1e9;
  }

  /** When a fault ends, which is at the latest when the scenario does. */
  long endMillis(FaultSpec fault) {
    return Math.min(scenario.endMillis(), scenario.endMillis(fault));
  }

  private long boundaryAfter(long scheduledMillis) {
    Map.Entry<Long, Long> next = boundaries.higherEntry(scheduledMillis);
    return next == null ? Long.MAX_VALUE : next.getValue();
  }
}
