package io.weft.node.metrics;

import static io.weft.node.metrics.ContainerMetrics.MAX_CONTAINERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weft.node.api.view.ContainerStatsView;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ContainerMetricsTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final ContainerMetrics metrics = new ContainerMetrics(registry);

  @Test
  void aLossyContainerGetsASeriesWithinTheCap() {
    updateThousand(0, _ -> 7);
    assertThat(names()).hasSize(MAX_CONTAINERS).contains("c0").doesNotContain("c999");

    updateThousand(1, i -> i == 999 ? 8 : 7);

    assertThat(names()).contains("c999");
    assertThat(registry.getMeters()).hasSize(4 * MAX_CONTAINERS);
    metrics.update(List.of(), 0);
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void seriesMoveOnlyToContainersThatLoseMuchMoreAndOldLossesFade() {
    updateThousand(0, _ -> 0);
    Set<String> first = names();

    updateThousand(1, i -> i < MAX_CONTAINERS ? 100 : 150);
    assertThat(names()).isEqualTo(first);

    updateThousand(60, i -> (i < MAX_CONTAINERS ? 100 : 150) + (i == 999 ? 5 : 0));
    assertThat(names()).hasSize(MAX_CONTAINERS).contains("c999");
  }

  @Test
  void dropsDoNotFallWhenAnInterfaceIsRemoved() {
    for (long dropped : List.of(10L, 4L, 6L)) {
      metrics.update(List.of(new ContainerStatsView("web", "a", 0, 0, dropped, 1)), 0);
    }

    assertThat(dropped("rx")).isEqualTo(12);
    assertThat(dropped("tx")).isEqualTo(1);
  }

  @Test
  void containersWithOneNameHaveTheirOwnSeriesAndARenameEndsTheOldOnes() {
    ContainerStatsView other = new ContainerStatsView("web", "b", 0, 0, 0, 0);
    metrics.update(List.of(new ContainerStatsView("web", "a", 0, 0, 0, 0), other), 0);
    assertThat(registry.getMeters()).hasSize(8);

    metrics.update(List.of(new ContainerStatsView("api", "a", 0, 0, 0, 0), other), 0);

    assertThat(registry.getMeters()).hasSize(8);
    assertThat(names()).containsExactlyInAnyOrder("api", "web");
  }

  private void updateThousand(int minute, IntToLongFunction retransmitted) {
    metrics.update(
        IntStream.range(0, 1_000)
            .mapToObj(i ->
                new ContainerStatsView("c" + i, "i" + i, 0, retransmitted.applyAsLong(i), 0, 0))
            .toList(),
        Duration.ofMinutes(minute).toNanos());
  }

  private Set<String> names() {
    return registry.getMeters().stream()
        .map(meter -> meter.getId().getTag("name"))
        .collect(Collectors.toSet());
  }

  private double dropped(String direction) {
    return registry
        .get("weft.container.dropped.packets")
        .tag("direction", direction)
        .functionCounter()
        .count();
  }
}
