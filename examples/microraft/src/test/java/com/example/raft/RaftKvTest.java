package com.example.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.simulator.junit.MemberCluster;
import io.weft.simulator.junit.Simulation;
import io.weft.simulator.junit.Simulation.Script;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RaftKvTest {
  /** A search stops at its first failing seed, so a generous limit costs nothing. */
  private static final int SEARCH_SEEDS = 1_000;

  private static void assertFound(String name, String symptom, Script<MemberCluster> script) {
    assertThatThrownBy(() -> Simulation.members(3).seeds(SEARCH_SEEDS).run(script))
        .hasMessageFindingMatch("^Seed \\d+ failed at .*(" + symptom + ")")
        .satisfies(failure -> System.out.println(name + ": " + failure.getMessage()));
  }

  @Test
  void theCorrectStorePasses() {
    Simulation.members(3)
        .seeds(Integer.getInteger("seeds", 40))
        .run(cluster -> new RaftScript(cluster, Bug.NONE).checkSafety().checkRecovery());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void aPlantedBugIsFound(Bug bug) {
    assertFound(
        bug.name(),
        "one leader per term|not linearizable",
        cluster -> new RaftScript(cluster, bug).checkSafety());
  }

  /**
   * In MicroRaft 0.7, a query joins the pending round of an earlier one. An acknowledgement from
   * before the query began then lets a deposed leader answer it.
   */
  @Test
  @Tag("microraft-0.7")
  void theStaleReadOfMicroRaft07IsFound() {
    assertFound(
        "0.7", "not linearizable", cluster -> new RaftScript(cluster, Bug.NONE).checkSafety());
  }
}
