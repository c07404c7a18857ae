package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Scenarios;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
final class RelayScenariosTest {
  @ParameterizedTest
  @ValueSource(strings = {"relay-chain", "behind-nats", "region-gateways"})
  void framesTakeTheRoutesThatTheTopologyLeaves(String name) {
    Scenario scenario = Scenarios.named(name).orElseThrow();
    RunResult result = FleetRun.run(scenario, scenario.seed(), RunObserver.NONE);
    assertThat(result.violations()).isEmpty();
    assertThat(result.sometimes().keySet()).containsAll(scenario.expect().sometimes());
  }
}
