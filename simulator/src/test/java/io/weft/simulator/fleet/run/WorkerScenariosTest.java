package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import io.weft.simulator.scenario.WorkerSpec;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WorkerScenariosTest {
  private static RunResult run(Scenario scenario, long seed) {
    return FleetRun.run(Scenarios.concrete(scenario, seed), seed, RunObserver.NONE);
  }

  @Test
  @Tag("ci")
  void aRogueWorkerChangesNothingOutsideItsScope_INV_SEC_6() {
    RunResult result = run(Scenarios.named("rogue-worker").orElseThrow(), 1);

    assertThat(result.violations()).isEmpty();
    assertThat(result.sometimes()).containsKeys("peer-refused", "gossip-key-rotated");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void honestWorkersKeepEveryInvariantAndAreNeverRefused(long seed) {
    RunResult result = run(Scenarios.named("workers").orElseThrow(), seed);

    assertThat(result.violations()).isEmpty();
    assertThat(result.sometimes()).doesNotContainKey("peer-refused");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"relay-chain", "policy-restarts", "backends-fail", "names-move"})
  void scenariosHoldWithWorkersAfterTheThirdHost(String name) {
    Scenario scenario = Scenarios.named(name).orElseThrow();
    List<ScenarioHost> hosts =
        scenario.hosts().stream()
            .map(host -> host.number() > 3 ? host.as(WorkerSpec.PLAIN) : host)
            .toList();

    assertThat(hosts).anyMatch(host -> !host.isAdmin());
    assertThat(run(scenario.withHosts(hosts), 1).violations()).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void ephemeralHostsStopBeforeTheirAddressesAreReused(long seed) {
    RunResult result = run(Scenarios.named("ephemeral-hosts").orElseThrow(), seed);

    assertThat(result.violations()).isEmpty();
    assertThat(result.sometimes()).containsKeys("host-returned", "endpoint-given-up");
  }

  @Test
  @Tag("slow")
  void workersJoinASparseMesh() {
    scenariosHoldWithWorkersAfterTheThirdHost("sparse-mesh");
  }

  @Test
  void rolesAreWrittenAndReadBack() {
    Scenario scenario = Scenarios.named("rogue-worker").orElseThrow();

    assertThat(((ScenarioResult.Valid) Scenarios.parse("s", Scenarios.write(scenario))).scenario())
        .isEqualTo(scenario);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[{role: worker}] | at least one admin",
        "[{networks: [blue]}] | needs 'role: worker'"
      })
  void impossibleRolesAreRefused(String hosts, String error) {
    assertThat(Scenarios.parse("s", "duration: 10s\nhosts: " + hosts).toString()).contains(error);
  }
}
