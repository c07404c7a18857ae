package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Scenarios;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every scenario that once failed; {@code -Dweft.regression=TEXT} selects by file name. */
@Tag("ci")
class RegressionsTest {
  static Stream<String> files() throws IOException {
    String selected = System.getProperty("weft.regression", "");
    return ScenarioFiles.in("regressions").stream().filter(file -> file.contains(selected));
  }

  /** No invariant fails on this, because such a record expires just within the feature bound. */
  @Test
  void aRecordThatOutlivesACrashDoesNotContendWithItsSuccessor() {
    Scenario scenario = ScenarioFiles.read("regressions/address-reused-while-a-peer-is-down.yaml");
    List<String> events = new ArrayList<>();
    FleetRun.run(
        scenario,
        scenario.seed(),
        new RunObserver() {
          @Override
          public void event(long nanos, String kind, int host, String detail) {
            events.add(detail);
          }
        });

    assertThat(events)
        .isNotEmpty()
        .noneMatch(event -> event.matches("AddressConflict: .* of h2 and .* of h2;.*"));
  }

  @ParameterizedTest
  @MethodSource("files")
  void holds(String file) {
    Scenario scenario = ScenarioFiles.read(file);
    assertThat(Scenarios.concrete(scenario, scenario.seed()))
        .as("%s must not depend on the fault generator", file)
        .isEqualTo(scenario);
    RunResult result = FleetRun.run(scenario, scenario.seed(), RunObserver.NONE);
    assertThat(result.violations()).as(file).isEmpty();
    assertThat(result.sometimes().keySet()).as(file).containsAll(scenario.expect().sometimes());
  }
}
