package io.weft.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.NetworkSpec;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import org.junit.jupiter.api.Test;

final class LabPlanTest {
  @Test
  void featureStepsAreLeftToTheFeaturesWorkload() {
    LabPlan plan =
        LabPlan.of(
            Scenarios.named("backends-fail").orElseThrow(),
            new LabPlan.Machine(false, false, false));
    assertThat(plan.scenario().workload()).hasSize(3);
    assertThat(plan.omissions())
        .filteredOn(o -> o.why().equals("use --workload features"))
        .extracting(Comparison.Omission::what)
        .containsExactly(
            "attach labels and dns", "workload createService", "workload failBackends");
  }

  @Test
  void whatTheLabCannotDoIsRemovedAndExplained() {
    String text =
        """
        hosts: 3
        network: {latency: {median: 9ms}}
        faults:
          - {at: 1s, for: 9s, isolate: {hosts: [1]}}
          - {at: 2s, for: 1s, partition: [[1, 2], [3]]}
          - {at: 5s, for: 1s, block: {between: [[2], [3]], protocol: udp}}
          - {at: 10s, for: 1s, block: {between: [[2], [3]], protocol: tcp}}
          - {at: 11s, clockJump: {hosts: [1], by: 5s}}
        """;
    LabPlan plan =
        LabPlan.of(
            ((ScenarioResult.Valid) Scenarios.parse("test", text)).scenario(),
            new LabPlan.Machine(false, false, false));

    assertThat(plan.scenario().faults())
        .extracting(FaultSpec::atMillis)
        .containsExactly(1_000L, 2_000L, 10_000L);
    assertThat(plan.scenario().network()).isEqualTo(NetworkSpec.site());
    assertThat(plan.omissions())
        .extracting(Comparison.Omission::why)
        .containsExactly(
            "the lab cannot combine it with isolate {hosts: [1]}",
            "needs libfaketime",
            "the lab sets only loss and mtu");
  }
}
