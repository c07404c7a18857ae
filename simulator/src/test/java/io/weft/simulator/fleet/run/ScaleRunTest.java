package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.run.ScaleRun.Phase;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ScaleRunTest {
  @Test
  void aSparseMeshDetectsCrashesAndAPartitionAndReconverges() {
    ScaleRun run = new ScaleRun(41, 5, 1, _ -> {});
    Map<Phase, Map<String, Double>> figures = new EnumMap<>(Phase.class);
    for (Phase phase : Phase.values()) {
      figures.put(phase, run.run(phase));
      assertThat(run.violations()).as("%s", phase).isEmpty();
    }
    assertThat(run.damage()).isEmpty();
    assertThat(figures.get(Phase.HEAL).get("frames-sent")).isPositive();
    assertThat(run.attribution()).anyMatch(line -> line.matches("LEADER .*raft message.*"));
    Map<String, Double> idle = figures.get(Phase.IDLE);
    Map<String, Double> crash = figures.get(Phase.CRASH);
    assertThat(idle.get("idle-links-mean")).isBetween(4.0, 7.0);
    assertThat(crash.get("detection-seconds")).isBetween(1.0, crash.get("convergence-seconds"));
    assertThat(figures.get(Phase.PARTITION)).containsEntry("detected-percent", 100.0);
    for (String peak : List.of("peak-bytes-mean", "peak-millicores-mean")) {
      assertThat(figures.get(Phase.HEAL).get(peak)).isGreaterThan(idle.get(peak));
    }
  }

  /**
   * After the crash, the checks open every tunnel of the network at once. Up to 40 hosts, a route
   * search considers every relay; above that, relay discovery runs too.
   */
  @ParameterizedTest
  @CsvSource({"40, 1", "64, 7"})
  void hostsThatOpenAllTunnelsAtOnceDoNotFailEachOther(int hosts, long seed) {
    ScaleRun run = new ScaleRun(hosts, hosts, seed, _ -> {});
    run.run(Phase.FORM);
    run.run(Phase.IDLE);
    Map<String, Double> crash = run.run(Phase.CRASH);
    assertThat(run.violations()).isEmpty();
    assertThat(run.damage()).isEmpty();
    assertThat(crash.get("convergence-seconds")).isLessThan(20);
  }
}
