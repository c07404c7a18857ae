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

/**
 * A suspect gets more time only if it is slow but running, and that time is limited (INV-MEM-1).
 */
@Tag("ci")
final class StarvedPeerTest {
  /** Its first silence looks like a freeze, so each of the four others may fail it once. */
  @Test
  void aStarvedHostDoesNotFlap() {
    assertThat(secondsUntilFailures("cpu: {hosts: [5], cores: 0.006}")).hasSizeLessThanOrEqualTo(4);
  }

  @Test
  void aStarvedHostThatStillSendsIsNotFailed() {
    assertThat(secondsUntilFailures("cpu: {hosts: [5], cores: 0.0025}")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"crash, 0, 2", "isolate, 2, 7", "pause, 2, 7"})
  void everyHostDetectsAStoppedOne(String fault, double earliest, double latest) {
    assertThat(secondsUntilFailures(fault + ": {hosts: [5]}"))
        .hasSize(4)
        .allSatisfy(seconds -> assertThat(seconds).isBetween(earliest, latest));
  }

  @Test
  void aHostThatStalledRecentlyGetsLongerButStillFails() {
    assertThat(
            secondsUntilFailures("pause: {hosts: [5]}", "- {at: 8s, for: 7s, pause: {hosts: [5]}}"))
        .filteredOn(seconds -> seconds > 0)
        .hasSize(4)
        .allSatisfy(seconds -> assertThat(seconds).isBetween(12.0, 18.0));
  }

  /** Every member is new to the restarted host 4, so it gives host 5 the time for a start. */
  @Test
  void theExtraTimeForANewMemberEndsAfterTheContention() {
    String slowRestart =
        """
        - {at: 18s, for: 2s, crash: {hosts: [4]}}
          - {at: 19s, for: 2s, cpu: {hosts: [4], cores: 0.2}}
        """;
    assertThat(secondsUntilFailures("isolate: {hosts: [5]}", slowRestart))
        .filteredOn(seconds -> seconds > 2)
        .hasSize(4)
        .allSatisfy(seconds -> assertThat(seconds).isLessThan(25));
  }

  private static List<Double> secondsUntilFailures(String fault) {
    return secondsUntilFailures(fault, "");
  }

  private static List<Double> secondsUntilFailures(String fault, String earlierStep) {
    String text =
        """
        name: starved-peer
        duration: 55s
        hosts: 5
        faults:
          %s
          - {at: 20s, for: 30s, %s}
        expect: {convergedWithin: 60s, invariants: all}
        """
            .formatted(earlierStep, fault);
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
