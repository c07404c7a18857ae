package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.checks.Measures;
import io.weft.simulator.scenario.Overrides;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Scenarios;
import io.weft.testing.Mutant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checks of availability and load pass on the product, and catch planted bugs. */
@Tag("ci")
final class LivenessTest {
  @Test
  void aStarvedClusterRecoversOnlyWithItsWorkBudget() throws Exception {
    String budget = "io.weft.gossip.budget.WorkBudget";
    Mutant unlimited =
        Mutant.of(
            "a starved host neither limits its work nor lengthens its timeouts",
            new Mutant.DoesNothing(budget, "observe"),
            new Mutant.DoesNothing(budget, "charge"));

    assertThat(passing(Scenarios.named("cpu-starved").orElseThrow()).unexercised())
        .doesNotContain("INV-LOAD-1");
    assertThat(new MutantLoader(unlimited).finds("cpu-starved", "INV-LOAD-1", 1)).isTrue();
  }

  @Test
  void loadReturnsToIdleUnderHeavyLoss() {
    String text = Scenarios.text("leader-lost").orElseThrow();
    Scenario lossy = Overrides.apply(text, "leader-lost", Map.of("network.loss", "20%"));

    assertThat(passing(lossy).unexercised()).doesNotContain("INV-LOAD-1");
  }

  @Test
  void aConnectedQuorumMustCommitDuringAFault() throws Exception {
    String file = "mutants/leader-cut-off-under-writes.yaml";
    Mutant leaderless =
        Mutant.of(
            "a candidate asks for no votes",
            new Mutant.DoesNothing(
                "io.atomix.protocols.raft.roles.CandidateRole", "sendVoteRequests"));

    assertThat(passing(ScenarioFiles.read(file)).unexercised()).doesNotContain("INV-RAFT-2");
    assertThat(new MutantLoader(leaderless).finds(file, "INV-RAFT-2", 1)).isTrue();
  }

  @Test
  void aRunWithoutAQuorumReportsItsWriteGapAndWhatItDidNotExercise() {
    RunResult result = passing(ScenarioFiles.read("mutants/no-connected-quorum.yaml"));

    assertThat(result.rates().get(Measures.COMMITS)).isPositive();
    assertThat(result.rates().get(Measures.WRITE_GAP)).isBetween(45.0, 70.0);
    assertThat(result.unexercised())
        .contains("INV-RAFT-2", "INV-NET-1")
        .doesNotContain("INV-RAFT-1", "INV-MEM-5");
  }

  private static RunResult passing(Scenario scenario) {
    RunResult result = FleetRun.run(scenario, 1, RunObserver.NONE);
    assertThat(result.violations()).isEmpty();
    return result;
  }
}
