package io.weft.simulator.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.Violation;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import io.weft.simulator.scenario.Work;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  @PropertyTest(tries = 200)
  void only_the_items_that_are_needed_are_left(Inputs inputs) {
    List<Integer> needed = inputs.get("needed", Gen.ints(0, 29).lists(0, 4));
    List<Integer> all = IntStream.range(0, 30).boxed().toList();
    assertThat(DeltaDebugging.minimal(all, kept -> kept.containsAll(needed)))
        .containsExactlyElementsOf(needed.stream().distinct().sorted().toList());
  }

  /** Violated whenever host 2 crashes while some partition cuts it from host 1. */
  private static Optional<Violation> pretended(Scenario scenario) {
    boolean there = scenario.hosts().stream().filter(h -> h.number() <= 2).count() == 2;
    for (FaultSpec fault : scenario.faults()) {
      if (there && fault.effect() instanceof Effect.Crash && fault.hosts().contains(2)) {
        boolean cut =
            scenario.faults().stream()
                .anyMatch(f ->
                    f.effect() instanceof Effect.Partition p
                        && f.atMillis() <= fault.atMillis()
                        && f.endMillis() >= fault.atMillis()
                        && p.groups().stream().noneMatch(g -> g.contains(1) && g.contains(2)));
        if (cut) {
          return Optional.of(new Violation("INV-IPAM-1", fault.atMillis() * 1_000_000, "seen"));
        }
      }
    }
    return Optional.empty();
  }

  @Test
  void removing_hosts_keeps_the_leader_and_the_rest_in_a_partition() {
    var groups = List.of(List.of(FaultSpec.LEADER, 5), List.of(FaultSpec.REST));
    Scenario five =
        Scenarios.named("leader-lost")
            .orElseThrow()
            .withFaults(List.of(new FaultSpec(20_000, 1_000, new Effect.Partition(groups, false))));
    assertThat(Scenarios.write(HostShrinker.to(five, five.hosts().subList(0, 3))))
        .contains("partition: [[leader], [rest]]");
  }

  @Test
  void a_scenario_is_left_with_the_faults_hosts_and_seconds_that_the_violation_needs() {
    Scenario random = Scenarios.random(4711);
    Scenario large =
        random.withFaults(
            java.util.stream.Stream.concat(
                    random.faults().stream(),
                    java.util.stream.Stream.of(
                        new FaultSpec(
                            20_000,
                            10_000,
                            new Effect.Partition(List.of(List.of(1, 3), List.of(2)), false)),
                        new FaultSpec(
                            25_000, 5_000, List.of(1, 2, 3), new Effect.Crash(true, true))))
                .toList());
    Shrinker.Shrunk shrunk =
        Shrinker.shrink(large, pretended(large).orElseThrow(), ShrinkerTest::pretended, () -> true);
    assertThat(shrunk.violation().invariant()).isEqualTo("INV-IPAM-1");
    assertThat(shrunk.scenario().faults()).hasSize(2);
    assertThat(shrunk.scenario().hosts()).hasSize(2);
    assertThat(shrunk.scenario().workload()).isEmpty();
    assertThat(shrunk.scenario().config()).isEmpty();
    assertThat(shrunk.scenario().durationMillis()).isLessThanOrEqualTo(large.durationMillis());
    assertThat(pretended(shrunk.scenario())).isPresent();
    // What is written down replays it.
    assertThat(Scenarios.parse("shrunk.yaml", Scenarios.write(shrunk.scenario())))
        .isEqualTo(new ScenarioResult.Valid(shrunk.scenario(), ""));
  }

  @Test
  void contending_clients_shrink_to_the_minimum_that_the_violation_needs() {
    Scenario scenario =
        Scenarios.random(1)
            .withFaults(List.of())
            .withWorkload(List.of(new Work.Contend(5_000, 500, 20_000, 3, 8, 2_000)));
    Violation violation = new Violation("INV-RAFT-1", 10_000_000_000L, "seen");
    Shrinker.Trial needsThree =
        candidate ->
            candidate.workload().stream()
                    .anyMatch(w -> w instanceof Work.Contend c && c.users() >= 3)
                ? Optional.of(violation)
                : Optional.empty();
    assertThat(Shrinker.shrink(scenario, violation, needsThree, () -> true).scenario().workload())
        .singleElement()
        .isInstanceOfSatisfying(
            Work.Contend.class,
            w -> {
              assertThat(w.users()).isEqualTo(3);
              assertThat(w.networks()).isEqualTo(1);
              assertThat(w.ballast()).isZero();
              assertThat(w.everyMillis()).isGreaterThan(500);
            });
    assertThat(
            Shrinker.shrink(scenario, violation, _ -> Optional.of(violation), () -> true)
                .scenario()
                .workload())
        .isEmpty();
  }

  @Test
  void without_time_the_scenario_stays_as_it_is() {
    Scenario scenario = Scenarios.random(1);
    Violation violation = new Violation("INV-MEM-2", 1, "");
    assertThat(
            Shrinker.shrink(scenario, violation, _ -> Optional.of(violation), () -> false)
                .scenario())
        .isEqualTo(scenario);
  }
}
