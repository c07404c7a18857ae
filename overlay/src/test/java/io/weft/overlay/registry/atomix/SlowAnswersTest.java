package io.weft.overlay.registry.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Found by the soak on a starved machine: all voters answered, late, and nobody was elected. */
class SlowAnswersTest {
  private final VirtualCluster cluster = new VirtualCluster(7);

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"3, 300", "5, 300", "3, 700", "5, 700"})
  void votersThatAreAllSlowKeepALeaderAndCommit(int voters, int eachWayMillis) {
    cluster.grown(voters).delay(eachWayMillis);
    cluster.world.run(60_000);

    Node leader = cluster.leader();
    long term = leader.engine.status().term();
    cluster.world.run(60_000);

    assertThat(leader.engine.status().term()).isEqualTo(term);
    assertThat(cluster.submit(leader, "slowly")).isEqualTo("at 0");
    cluster.converge();
  }

  @Test
  void onceTheyAreQuickAgainALeaderIsReplacedAsSoonAsEver() {
    cluster.grown(3).delay(1_100);
    cluster.world.run(60_000);
    cluster.delay(0);
    cluster.world.run(120_000);

    cluster.kill(cluster.numberOf(cluster.leader()));

    assertThat(
            cluster.world.runUntil(
                () -> VirtualCluster.leaderNow(cluster.nodes.values()) != null, 3_000))
        .isTrue();
  }
}
