package io.weft.overlay.registry.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restarted voter loses its leader after each possible number of messages. */
class InterruptedCatchUpTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void theVoterStopsReportingALeader(int messages) {
    VirtualCluster cluster = new VirtualCluster(1).grown(3);
    cluster.converge();
    cluster.kill(3);
    for (int i = 0; i < 8; i++) {
      cluster.submit(cluster.get(1), "x".repeat(20_000)); // too much for one append
    }
    cluster.cut(2, 3);
    cluster.cutAfter(messages, 1, 3);
    Node restarted = cluster.restart(3);
    cluster.world.run(30_000);

    // A host that reports a leader neither watches another voter nor checks for its removal.
    assertThat(restarted.engine.status().leader()).isEmpty();
    cluster.heal();
    cluster.converge();
  }
}
