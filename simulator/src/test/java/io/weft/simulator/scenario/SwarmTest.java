package io.weft.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Tries;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class SwarmTest {
  @Test
  void aHostThatStaysInTheClusterKeepsItsAddress() {
    assertThat(Tries.seeds(2_000).mapToObj(Scenarios::random))
        .filteredOn(s -> s.faults().stream().anyMatch(f -> f.kind() == FaultKind.ADDRESS))
        .isNotEmpty()
        .allMatch(s -> s.hosts().stream().anyMatch(host -> staysPut(s, host.number())));
  }

  @Test
  void clustersUseEitherDriverOrBoth() {
    assertThat(LongStream.rangeClosed(1, 40).mapToObj(Scenarios::random).map(SwarmTest::drivers))
        .contains(Set.of("kernel"), Set.of("user"), Set.of("kernel", "user"));
  }

  private static Set<String> drivers(Scenario scenario) {
    return scenario.hosts().stream()
        .map(host -> host.config().getOrDefault("driver", "kernel"))
        .collect(Collectors.toSet());
  }

  private static boolean staysPut(Scenario scenario, int host) {
    List<FaultSpec> faults =
        scenario.faults().stream().filter(fault -> fault.hosts().contains(host)).toList();
    return faults.stream().noneMatch(f -> f.kind() == FaultKind.ADDRESS)
        && faults.stream().noneMatch(f -> f.kind() == FaultKind.CRASH && f.forMillis() == 0)
        && scenario.workload().stream()
            .noneMatch(work -> work instanceof Work.RemoveHost remove && remove.host() == host);
  }
}
