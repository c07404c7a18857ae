package io.weft.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class SwarmWorkersTest {
  @Test
  void workersAreGeneratedAlsoUnderAHeldLevel() {
    assertThat(LongStream.rangeClosed(1, 400).mapToObj(Scenarios::random))
        .filteredOn(scenario -> !scenario.hosts().stream().allMatch(ScenarioHost::isAdmin))
        .anyMatch(scenario -> scenario.config().containsKey("maxFeatureLevel"));
  }
}
