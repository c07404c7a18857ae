package io.weft.simulator.fleet.run;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.Violation;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.util.List;
import java.util.function.LongFunction;

/** One seed of a built-in scenario or a scenario file; {@link MutantLoader} loads it. */
final class MutantTrial implements LongFunction<String> {
  static final String RANDOM = "random";

  private final String scenario;

  private final List<String> invariants;

  /** Takes a scenario's name, optionally followed by the only invariants to check. */
  MutantTrial(String words) {
    List<String> parts = List.of(words.split(" ", -1));
    scenario = parts.getFirst();
    invariants = parts.subList(1, parts.size());
  }

  @Override
  public String apply(long seed) {
    Scenario source =
        scenario.equals(RANDOM)
            ? Scenarios.random(seed)
            : Scenarios.named(scenario).orElseGet(() -> ScenarioFiles.read(scenario));
    if (!invariants.isEmpty()) {
      String text = Scenarios.write(source).replace("invariants: all", "invariants: " + invariants);
      source = ((ScenarioResult.Valid) Scenarios.parse(scenario, text)).scenario();
    }
    RunResult result = FleetRun.run(Scenarios.concrete(source, seed), seed, RunObserver.NONE);
    if (result.holds()) {
      return "";
    }
    Violation first = result.violations().getFirst();
    return first.invariant() + ": " + first.detail();
  }
}
