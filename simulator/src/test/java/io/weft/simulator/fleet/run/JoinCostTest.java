package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.topology.Topology;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.model.CpuCost;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class JoinCostTest {
  private static final int HOSTS = 40;

  @Test
  void fortyHostsNeverOpenTheFullMeshThatTheyWouldClose() {
    var fleet = new SteppedFleet("hosts: " + HOSTS, 2_000);
    fleet.until(150); // past the last join by more than anything is deferred

    // Both ends count a link, a handshake and a key exchange.
    double ends = 2.0 * (HOSTS - 1);
    double links =
        IntStream.rangeClosed(1, HOSTS).map(h -> fleet.core(h).links().size()).sum() / ends;
    double handshakes = fleet.operations(CpuCost.HANDSHAKE) / ends;
    double exchanges = fleet.operations(CpuCost.KEY_EXCHANGE) / ends;
    double signatures = fleet.operations(CpuCost.SIGNATURE) / (HOSTS - 1.0);
    System.out.printf(
        "per join: %.1f links, %.1f handshakes, %.1f key exchanges, %.0f signature operations%n",
        links, handshakes, exchanges, signatures);

    IntStream.rangeClosed(1, HOSTS).forEach(h -> assertThat(fleet.alive(h)).hasSize(HOSTS));
    assertThat(links).as("three rings, and the first eight hosts' mesh").isBetween(2.5, 4.5);
    assertThat(handshakes).as("enrolment, seeds, a voter and neighbours").isBetween(links, 14.0);
    assertThat(exchanges).as("the first eight hosts' tunnels").isBetween(0.5, 1.5);
    assertThat(signatures).as("a few on each host").isBetween(1.0 * HOSTS, 6.0 * HOSTS);
    assertNeighboursAgree(fleet);
  }

  /**
   * Early hosts have updated their rings join by join, while the last one computed them at once.
   */
  private static void assertNeighboursAgree(SteppedFleet fleet) {
    Map<NodeId, Set<NodeId>> rings = new HashMap<>();
    for (int host = 1; host <= HOSTS; host++) {
      rings.put(fleet.id(host), fleet.core(host).controller(Topology.class).neighbours());
    }
    rings.forEach((host, neighbours) ->
        assertThat(neighbours).hasSizeBetween(2, 6).allMatch(n -> rings.get(n).contains(host)));
  }
}
