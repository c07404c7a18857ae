package io.weft.simulator.script;

import io.weft.simulator.application.Failure;
import io.weft.simulator.fleet.Violation;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.script.ScriptRun.Outcome;
import io.weft.simulator.shrink.DeltaDebugging;
import io.weft.simulator.shrink.Shrinker;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Removes the random faults that a script's failure does not need. */
final class PlanShrinker {
  /** A count instead of a time limit, so that a seed always shrinks to the same faults. */
  private static final int MAX_RUNS = 200;

  private final Violation violation;
  private final Function<FaultPlan, Outcome> script;
  private Outcome smallest;
  private int runs;

  PlanShrinker(Outcome failed, Function<FaultPlan, Outcome> script) {
    this.violation = failed.failure().orElseThrow().violation();
    this.script = script;
    this.smallest = failed;
  }

  /** Returns the run with the smallest plan that still fails in the same way. */
  Outcome shrink(Scenario scenario) {
    FaultPlan original = smallest.plan();
    List<Trigger> triggers =
        DeltaDebugging.minimal(
            original.triggers(),
            kept ->
                runs < MAX_RUNS && reproduce(new FaultPlan(original.timed(), kept)).isPresent());
    var _ =
        Shrinker.shrinkFaults(
            scenario.withFaults(original.timed()),
            violation,
            candidate -> reproduce(new FaultPlan(candidate.faults(), triggers)),
            MAX_RUNS - runs);
    return smallest;
  }

  private Optional<Violation> reproduce(FaultPlan plan) {
    runs++;
    Outcome outcome = script.apply(plan);
    Optional<Violation> same =
        outcome
            .failure()
            .map(Failure::violation)
            .filter(seen -> seen.invariant().equals(violation.invariant()));
    if (same.isPresent()) {
      smallest = outcome;
    }
    return same;
  }
}
