package io.weft.simulator.checker.linear;

import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Checks linearizability per key. Values are {@code [key, value]}, as in Jepsen's independent
 * tests.
 *
 * <p>The verdict is unknown if a search exceeds its limit or a line has no key. A {@code fail} had
 * no effect; an {@code info} or incomplete operation may take effect at any time after its
 * invocation.
 */
public final class LinearizabilityChecker implements Checker {
  /** The search's state limit per key: about 100 MB with a few hundred calls. */
  public static final int MOST_POSITIONS = 1_000_000;

  private final SequentialModel<?> model;
  private final String invariant;
  private final int maxStates;

  /**
   * Creates a checker.
   *
   * @param model the specification of one key
   * @param invariant the invariant to report
   * @param maxStates the search's state limit per key
   */
  public LinearizabilityChecker(SequentialModel<?> model, String invariant, int maxStates) {
    this.model = model;
    this.invariant = invariant;
    this.maxStates = maxStates;
  }

  @Override
  public String name() {
    return "linearizable";
  }

  @Override
  public Verdict check(List<Operation> history) {
    List<String> gaps = new ArrayList<>();
    List<Verdict.Violation> violations = new ArrayList<>();
    long observations = 0;
    for (var entry : calls(history, gaps).entrySet()) {
      List<Call> calls = entry.getValue();
      switch (new WglSearch<>(model.among(calls), calls, maxStates).run()) {
        case WglSearch.Result.Found() -> {}
        case WglSearch.Result.None(Call stuck) -> violations.add(violation(entry.getKey(), stuck));
        case WglSearch.Result.TooMany() ->
            gaps.add(
                "key %s: search gave up after %d states for %d calls; use fewer calls per key"
                    .formatted(entry.getKey(), maxStates, calls.size()));
      }
      observations += calls.stream().filter(call -> call.returned() != null).count();
    }
    violations.sort(Comparator.comparingLong(Verdict.Violation::timeNanos));
    return Verdict.of(name(), violations, gaps, observations);
  }

  private Verdict.Violation violation(String key, Call stuck) {
    Operation invocation = stuck.invoked();
    return new Verdict.Violation(
        invariant,
        stuck.returned() == null ? invocation.timeNanos() : stuck.returned().timeNanos(),
        "key %s: not linearizable: '%s' %s of %s (line %d) returned %s"
            .formatted(
                key,
                invocation.f(),
                stuck.argument(),
                invocation.process(),
                invocation.index(),
                stuck.answer()));
  }

  /** Groups the relevant calls by key. */
  private SortedMap<String, List<Call>> calls(List<Operation> history, List<String> gaps) {
    SortedMap<String, List<Call>> byKey = new TreeMap<>();
    Map<String, Operation> open = new TreeMap<>();
    for (Operation operation : history) {
      if (operation.process().equals(Operation.NEMESIS) || !model.knows(operation.f())) {
        continue;
      }
      if (operation.type() == OperationType.INVOKE) {
        Operation former = open.put(operation.process(), operation);
        if (former != null) {
          add(byKey, former, null, gaps); // indeterminate
        }
        continue;
      }
      Operation invoked = open.remove(operation.process());
      if (invoked != null && operation.type() != OperationType.FAIL) {
        add(byKey, invoked, operation, gaps);
      }
    }
    open.values().forEach(invoked -> add(byKey, invoked, null, gaps));
    return byKey;
  }

  private void add(
      SortedMap<String, List<Call>> byKey,
      Operation invoked,
      @Nullable Operation ended,
      List<String> gaps) {
    Operation returned = ended != null && ended.type() == OperationType.OK ? ended : null;
    if (returned == null && model.readsOnly(invoked.f())) {
      return; // an indeterminate read constrains nothing
    }
    if (!isKeyed(invoked) || (returned != null && returned.value() != null && !isKeyed(returned))) {
      gaps.add("line " + invoked.index() + ": its value is not [key, value]");
      return;
    }
    if (returned != null && returned.value() != null && !key(returned).equals(key(invoked))) {
      gaps.add(
          "line %d: the request is for key %s, but the response on line %d is for %s"
              .formatted(invoked.index(), key(invoked), returned.index(), key(returned)));
      add(byKey, invoked, null, gaps); // indeterminate
      return;
    }
    byKey.computeIfAbsent(key(invoked), _ -> new ArrayList<>()).add(new Call(invoked, returned));
  }

  /** An operation's key as JSON, so that the number 1 and the text "1" are different keys. */
  private static String key(Operation line) {
    JsonNode value = line.value();
    return value == null ? "" : value.path(0).toString();
  }

  private static boolean isKeyed(Operation line) {
    JsonNode value = line.value();
    return value != null && value.isArray() && value.size() == 2 && value.get(0).isValueNode();
  }
}
