package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.membership.PeerStore;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.util.Comparator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In a large cluster, a host saves only some of its peers, and appends to its saved replica. */
@Tag("ci")
class LargeClusterRestartTest {
  private static final long SECOND = 1_000_000_000L;
  private static final String SCENARIO =
      """
      hosts: 70
      duration: 60s
      config: {mesh: {fullMeshLimit: 8}}
      faults:
        - {at: 3s, join: {hosts: %s}}
        - {at: 31s, for: 1s, crash: {hosts: [40]}}
      workload:
        - {at: 20s, createNetwork: {name: late, subnet: 10.32.0.0/16}}
      """
          .formatted(IntStream.rangeClosed(4, 70).boxed().toList());

  @Test
  void aHostRestartsFromItsSavedSuccessorsAndReplica() {
    var parsed = (ScenarioResult.Valid) Scenarios.parse("restart.yaml", SCENARIO);
    FleetRun run = new FleetRun(parsed.scenario(), 1, RunObserver.NONE);
    run.schedule();
    Fleet fleet = run.fleet;
    FleetHost host = fleet.host(40);
    fleet.world().runUntil(30 * SECOND);

    var successors =
        fleet.hosts().stream()
            .map(FleetHost::identity)
            .sorted()
            .sorted(Comparator.comparing(id -> id.compareTo(host.identity()) <= 0))
            .limit(PeerStore.MAX_KEPT)
            .toList();
    assertThat(host.disk().peers).extracting(KnownPeer::id).containsExactlyElementsOf(successors);
    assertThat(host.disk().loadRegistry()).isEqualTo(host.core().registryCopy());
    assertThat(host.disk().loadRegistry().state().size()).isGreaterThan(16 << 10);

    fleet.world().runUntil(42 * SECOND);
    assertThat(host.core().members()).hasSize(70);
    assertThat(host.core().registryCopy()).isEqualTo(fleet.host(1).core().registryCopy());
    assertThat(fleet.findings().violations()).isEmpty();
  }
}
