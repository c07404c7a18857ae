package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The scenario in design/scenarios.md is read and run as it stands there. */
@Tag("ci")
class SimulatorPageTest {
  private static final Path PAGE = Path.of("..", "design", "scenarios.md");
  private static final String INDENT = "    ";

  private static String example() throws IOException {
    return Files.readAllLines(PAGE).stream()
        .dropWhile(line -> !line.equals("## Scenario files"))
        .dropWhile(line -> !line.startsWith(INDENT))
        .takeWhile(line -> line.startsWith(INDENT))
        .map(line -> line.substring(INDENT.length()) + "\n")
        .collect(Collectors.joining());
  }

  @Test
  void theScenarioOnThePageHoldsAndMeetsItsMarks() throws IOException {
    ScenarioResult read = Scenarios.parse("scenarios.md", example());
    assertThat(read).isInstanceOf(ScenarioResult.Valid.class);
    Scenario scenario = ((ScenarioResult.Valid) read).scenario();
    assertThat(scenario.workload()).hasSize(9);
    RunResult result = FleetRun.run(scenario, scenario.seed(), RunObserver.NONE);
    assertThat(result.violations()).isEmpty();
    assertThat(result.sometimes().keySet()).isNotEmpty().containsAll(scenario.expect().sometimes());
  }
}
