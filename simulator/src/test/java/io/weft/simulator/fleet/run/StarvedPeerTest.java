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
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A suspect gets more time only if it is slow but running, and that time is limited (INV-MEM-1).
 */
@Tag("ci")
final class StarvedPeerTest {
  private record Event(double seconds, String kind, int host) {}

  /** Its first silence looks like a freeze, so each of the four others may fail it once. */
  @Test
  void aStarvedHostDoesNotFlap() {
    assertThat(secondsUntilFailures("cpu: {hosts: [5], cores: 0.006}")).hasSizeLessThanOrEqualTo(4);
  }

  @Test
  void aStarvedHostThatStillSendsIsNotFailed() {
    assertThat(secondsUntilFailures("cpu: {hosts: [5], cores: 0.0025}")).isEmpty();
  }

  /** Whether the first silence outlasts the timeout depends on the seed; later ones must not. */
  @ParameterizedTest
  @ValueSource(longs = {4, 5, 6})
  void aStarvedHostThatHasRefutedIsNotFailed(long seed) {
    List<Event> events = run("", "cpu: {hosts: [5], cores: 0.002}", "", seed);
    for (int host = 1; host <= 4; host++) {
      int observer = host;
      assertThat(
              events.stream()
                  .filter(event -> event.host() == observer && event.seconds() > 0)
                  .map(Event::kind)
                  .dropWhile(kind -> !kind.equals("member-alive") && !kind.endsWith("rejoined")))
          .isNotEmpty()
          .doesNotContain("member-failed");
    }
  }

  /** Its port is silent even while it runs, so that must not shorten its time to refute. */
  @Test
  void aHostBehindANatKeepsTheOrdinaryTimeout() {
    List<Event> events = run("nats: [{hosts: [5]}]", "pause: {hosts: [5]}", "", 1);
    assertThat(firstSeconds(events, "member-failed") - firstSeconds(events, "member-suspect"))
        .isGreaterThan(2.49);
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

  /** Most hosts of a sparse mesh have no link to the suspect, and so do not check its port. */
  @Test
  void aSparseMeshSparesAHostThatHasJustRefuted() {
    String text =
        """
        name: starved-in-a-sparse-mesh
        duration: 130s
        hosts: 20
        config: {mesh: {fullMeshLimit: 2, tunnelIdle: 10s}}
        faults:
          - {at: 90s, for: 7s, pause: {hosts: [20]}}
          - {at: 105s, for: 7s, pause: {hosts: [20]}}
        """;
    List<Event> later =
        events(text, 1, 20).stream().filter(event -> event.seconds() > 100 - 20).toList();
    assertThat(later).extracting(Event::kind).contains("member-suspect");
    assertThat(later).extracting(Event::kind).doesNotContain("member-failed");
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
    return run("", fault, earlierStep, 1).stream()
        .filter(event -> event.kind().equals("member-failed"))
        .map(Event::seconds)
        .toList();
  }

  private static double firstSeconds(List<Event> events, String kind) {
    return events.stream()
        .filter(event -> event.seconds() > 0 && event.kind().equals(kind))
        .findFirst()
        .orElseThrow()
        .seconds();
  }

  /** The events of hosts 1 to 4, timed from the start of the fault. */
  private static List<Event> run(String setting, String fault, String earlierStep, long seed) {
    String text =
        """
        name: starved-peer
        duration: 55s
        hosts: 5
        %s
        faults:
          %s
          - {at: 20s, for: 30s, %s}
        expect: {convergedWithin: 60s, invariants: all}
        """
            .formatted(setting, earlierStep, fault);
    return events(text, seed, 5);
  }

  private static List<Event> events(String text, long seed, int suspect) {
    List<Event> events = new ArrayList<>();
    RunObserver observer =
        new RunObserver() {
          @Override
          public void event(long atNanos, String kind, int host, String detail) {
            if (host != suspect) {
              events.add(new Event(atNanos / 1e9 - 20, kind, host));
            }
          }
        };
    var scenario = Overrides.apply(text, "starved-peer", Map.of());
    assertThat(FleetRun.run(scenario, seed, observer).violations()).isEmpty();
    return events;
  }
}
