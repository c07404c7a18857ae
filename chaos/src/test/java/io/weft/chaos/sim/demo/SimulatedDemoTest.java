package io.weft.chaos.sim.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import io.weft.simulator.fleet.run.Rehearsal;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SimulatedDemoTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int demo(String option) {
    return WeftMain.run(new PrintWriter(out), new PrintWriter(err), "demo", "--simulated", option);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void theTourPassesAndIsLabelled(int hosts) {
    assertThat(demo("--hosts=" + hosts)).as("%s%s", out, err).isZero();
    assertThat(out.toString())
        .startsWith("SIMULATED")
        .containsSubsequence(
            "join", "10.42.0.1", "fetch", "host " + hosts + " is isolated", "ping-again")
        .endsWith("ok (simulated)\n");
    assertThat(err.toString()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--real", "--keep", "--nat=2", "--output=json"})
  void optionsOfRealHostsAreRefused(String option) {
    assertThat(demo(option)).isEqualTo(2);
    assertThat(err.toString()).contains("needs real hosts");
  }

  @Test
  void aBrokenClusterFailsTheTour() {
    List<String> steps = new ArrayList<>();
    try (Rehearsal cluster = SimulatedDemo.cluster(2)) {
      var tour =
          new SimulatedTour(
              cluster,
              2,
              (name, ok, _, _) -> {
                steps.add(name + " " + ok);
                if (name.equals("attach")) {
                  cluster.schedule(
                      new FaultSpec(cluster.nowMillis(), 0, List.of(2), new Effect.Isolate()));
                  assertThat(cluster.advance(1)).isEmpty();
                }
              });
      assertThat(tour.run()).isFalse();
    }
    assertThat(steps).endsWith("attach true", "ping false");
  }
}
