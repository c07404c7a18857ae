package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.checks.ClientWrites;
import io.weft.simulator.fleet.checks.Measures;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.Overrides;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Scenarios;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bounds the write gap in the partial partitions of design/experiments.md. */
@Tag("slow")
class PartialPartitionsTest {
  @ParameterizedTest
  @CsvSource({
    "cloudflare-2020, false, 0, 2",
    "omnipaxos-chained, false, 0, 2",
    "omnipaxos-quorum-loss, false, 1, 5",
    "omnipaxos-constrained-election, true, 0.5, 5",
    "omnipaxos-constrained-election, false, 59, 80"
  })
  void onlyAConstrainedElectionNeedsRelays(
      String name, String relays, double minGap, double maxGap) {
    Scenario scenario =
        Overrides.apply(Scenarios.text(name).orElseThrow(), name, Map.of("relay.enabled", relays));
    long cutNanos = FleetHost.millis(scenario.faults().getLast().atMillis());
    Set<Integer> leadersBeforeCut = new TreeSet<>();
    RunObserver observer =
        new RunObserver() {
          @Override
          public void leadership(long atNanos, int host, long term, boolean leads) {
            if (leads && atNanos <= cutNanos) {
              leadersBeforeCut.add(host);
            }
          }
        };
    RunResult result = FleetRun.run(scenario, 1, observer);
    assertThat(result.violations()).isEmpty();
    assertThat(leadersBeforeCut).as("the topology assumes that host 1 leads").containsExactly(1);
    assertThat(result.rates().get(ClientWrites.TOTAL)).isGreaterThan(250);
    assertThat(result.rates().get(Measures.WRITE_GAP)).isBetween(minGap, maxGap);
  }
}
