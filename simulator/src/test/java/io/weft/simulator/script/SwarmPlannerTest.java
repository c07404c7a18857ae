package io.weft.simulator.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.script.Trigger.Action;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SwarmPlannerTest {
  private static List<Trigger> plan(long seed) {
    return new SwarmPlanner(new SplittableRandom(seed), List.of(1, 2, 3), List.of(Action.values()))
        .plan(0, 60_000);
  }

  @Test
  void seedsUseDifferentSubsetsThatCoverEveryAction() {
    List<List<Action>> subsets =
        LongStream.range(0, 200)
            .mapToObj(seed -> plan(seed).stream().map(Trigger::action).distinct().sorted().toList())
            .toList();

    assertThat(subsets).allSatisfy(subset -> assertThat(subset).hasSizeBetween(1, 5));
    assertThat(subsets.stream().distinct()).hasSizeGreaterThan(50);
    assertThat(subsets.stream().flatMap(List::stream)).contains(Action.values());
  }

  /** Users record seeds, so a release must not change their plans. */
  @Test
  void aSeedKeepsItsPlan() {
    String plans = LongStream.range(0, 20).mapToObj(SwarmPlannerTest::plan).toList().toString();
    assertThat(plans.hashCode()).isEqualTo(-992232030);
  }
}
