package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A skipped check is counted under its invariant, and covers only the hosts that it concerns. */
@Tag("ci")
class ExemptChecksTest {
  private static final String ATTACHED =
      """
      duration: 50s
      workload:
        - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
        - {at: 5s, attach: {network: blue, labels: {weft.ingress-bandwidth: 1M}}}
      """;

  private static RunResult run(String text) {
    ScenarioResult parsed = Scenarios.parse("test", text);
    assertThat(parsed).isInstanceOf(ScenarioResult.Valid.class);
    return run(((ScenarioResult.Valid) parsed).scenario());
  }

  private static RunResult run(Scenario scenario) {
    RunResult result = FleetRun.run(scenario, scenario.seed(), RunObserver.NONE);
    assertThat(result.violations()).isEmpty();
    assertThat(result.checks().values()).allMatch(checks -> checks.exempt() <= checks.all());
    return result;
  }

  private static void assertPartlyExempt(RunResult result, String... invariants) {
    for (String invariant : invariants) {
      assertThat(result.checks())
          .hasEntrySatisfying(
              invariant,
              checks ->
                  assertThat(checks.exempt()).as(invariant).isPositive().isLessThan(checks.all()));
    }
  }

  @Test
  void aRunWithoutFaultsHasNoExemptChecks() {
    RunResult result = run(ATTACHED + "hosts: 3");

    assertThat(result.exemptions()).isEmpty();
    assertThat(result.checks()).containsKeys("INV-NET-1", "INV-MEM-5", "INV-NET-8");
  }

  @Test
  void aLostQuorumIsCountedUnderEveryInvariantThatNeedsOne() {
    RunResult result = run(ATTACHED + "hosts: 3\nfaults: [{at: 20s, crash: {hosts: [1, 2]}}]");

    assertThat(result.exemptions())
        .containsEntry("quorum-lost", 1L)
        .containsEntry("idle-level-unknown", 1L)
        .containsKey("no-quorum");
    assertPartlyExempt(result, "INV-MEM-5", "INV-RAFT-1", "INV-IPAM-1", "INV-NET-8");
  }

  @Test
  void aStaleReplicaExemptsOnlyItsOwnPairWithTheWorker() {
    RunResult result =
        run(
            """
            duration: 50s
            hosts: [a, b, c, {name: stale}, {name: e}, {name: worker, role: worker}]
            workload:
              - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
              - {at: 4s, voters: {hosts: [a]}}
              - {at: 5s, attach: {network: blue, hosts: [b, c, stale, e]}}
              - {at: 22s, attach: {network: blue, hosts: [worker]}}
            faults:
              - {at: 20s, for: 15s, isolate: {hosts: [stale]}}
              - {at: 30s, crash: {hosts: [a]}}
            """);

    assertThat(result.exemptions()).containsKey("replica-stale");
    assertPartlyExempt(result, "INV-SYN-1", "INV-NET-2");
    // Five hosts form 20 ordered pairs, of which two are exempt until the replica catches up.
    assertThat(result.checks())
        .hasEntrySatisfying(
            "INV-NET-1", checks -> assertThat(checks.exempt()).isBetween(2L, checks.all() / 10));
  }

  @Test
  void aWorkersAttackOnEventsIsCheckedAfterAFaultToo() {
    RunResult result =
        run(
            """
            duration: 45s
            hosts: [a, b, c, {name: rogue, role: rogue}]
            faults: [{at: 15s, for: 20s, isolate: {hosts: [c]}}]
            expect: {convergedWithin: 30s}
            """);

    assertThat(result.exemptions()).containsKey("event-delayed");
    assertPartlyExempt(result, "INV-SEC-6");
  }

  @ParameterizedTest
  @CsvSource({"kernel, true", "user, false"})
  void onlyTheUserDriverRelaysWhileItsAgentIsDown(String driver, boolean stops) {
    RunResult result =
        run(
            """
            duration: 60s
            hosts: [a, b, {name: relay, config: {driver: %s}}]
            workload:
              - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
              - {at: 5s, attach: {network: blue, hosts: [a, b]}}
              - {at: 8s, traffic: {network: blue}}
            faults:
              - {at: 10s, for: 45s, block: {between: [[a], [b]], protocol: udp}}
              - {at: 40s, for: 2s, crash: {hosts: [relay]}}
            """
                .formatted(driver));

    assertThat(result.exemptions().containsKey("relay-stopped")).isEqualTo(stops);
  }
}
