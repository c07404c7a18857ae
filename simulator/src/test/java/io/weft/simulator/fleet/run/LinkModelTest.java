package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.model.CpuCost;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The behaviour of real links that {@code bench/cluster/heal} shows to matter. */
@Tag("ci")
class LinkModelTest {
  private static final int HOSTS = 10;

  @Test
  void idleLinksCostAKeepaliveEachWayEveryFiveSeconds() {
    var fleet = new SteppedFleet("hosts: " + HOSTS);
    fleet.until(100);
    long before = fleet.operations(CpuCost.MESSAGE);
    fleet.until(200);

    assertThat(fleet.operations(CpuCost.MESSAGE) - before)
        .as("each end sends and receives at least twenty frames")
        .isGreaterThanOrEqualTo(linkEnds(fleet) * 2L * 20);
  }

  @Test
  void aDialFromBeforeAHealSucceedsWithItsNextSyn() {
    var fleet =
        new SteppedFleet(
            """
            hosts: 10
            faults: [{at: 60s, for: 30s, partition: [[1, 2, 3, 4, 5], [6, 7, 8, 9, 10]]}]
            """);
    fleet.until(89);
    assertThat(linkEnds(fleet)).isEqualTo(HOSTS * 4);
    fleet.until(92);
    assertThat(linkEnds(fleet)).isEqualTo(HOSTS * 9);
  }

  private static long linkEnds(SteppedFleet fleet) {
    return IntStream.rangeClosed(1, HOSTS)
        .mapToLong(host -> fleet.core(host).links().stream().filter(link -> link.up()).count())
        .sum();
  }
}
