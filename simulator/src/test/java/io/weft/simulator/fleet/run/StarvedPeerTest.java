package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.scenario.Overrides;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A suspect gets more time only if its port is open, and that time is limited (INV-MEM-1). */
@Tag("ci")
final class StarvedPeerTest {
  @Test
  void healthyHostsDoNotFailAStarvedOne() {
    assertThat(secondsUntilFailures("cpu: {hosts: [5], cores: 0.003}")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"crash, 0, 2", "isolate, 2, 7", "pause, 12, 18"})
  void everyHostDetectsAStoppedOne(String fault, double earliest, double latest) {
    assertThat(secondsUntilFailures(fault + ": {hosts: [5]}"))
        .hasSize(4)
        .allSatisfy(seconds -> assertThat(seconds).isBetween(earliest, latest));
  }

  private static List<Double> secondsUntilFailures(String fault) {
    String text =
        """
        name: starved-peer
        duration: 55s
        hosts: 5
        faults:
          - {at: 20s, for: 30s, %s}
        expect: {convergedWithin: 60s, invariants: all}
        """
            .formatted(fault);
    List<Double> seconds = new ArrayList<>();
    RunObserver observer =
        new RunObserver() {
          @Override
          public void event(long atNanos, String kind, int host, String detail) {
            if (kind.equals("member-failed") && host != 5) {
              seconds.add(atNanos / 1e9 - 20);
            }
          }
        };
    var scenario = Overrides.apply(text, "starved-peer", Map.of());
    assertThat(FleetRun.run(scenario, 1, observer).violations()).isEmpty();
    return seconds;
  }
}
