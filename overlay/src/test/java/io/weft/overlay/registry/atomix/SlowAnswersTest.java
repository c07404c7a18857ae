package io.weft.overlay.registry.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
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

  /** Found by the matrix on a starved machine: each timely answer hid the late ones before it. */
  @ParameterizedTest
  @CsvSource({"20, 1500", "35, 1500", "50, 1200"})
  void aBareMajorityThatIsSlowNowAndThenCommitsMostOfTheTime(int percent, int mostMillis) {
    cluster.grown(5).holdUp(percent, mostMillis);
    cluster.kill(1);
    cluster.kill(2);

    List<CompletableFuture<byte[]>> asked = new ArrayList<>();
    for (int second = 0; second < 120; second++) {
      asked.add(cluster.get(3 + second % 3).engine.submit(new byte[] {'a'}));
      cluster.world.run(1_000);
    }

    assertThat(asked).filteredOn(one -> one.state() == Future.State.SUCCESS).hasSizeGreaterThan(70);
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
