package io.weft.simulator.junit;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Tries;
import org.junit.jupiter.api.Test;

class LostLeaderTest {
  @Test
  void aNonVoterWritesThroughTheNewLeaderBeforeItsLinkToTheOldOneTimesOut() {
    Simulation.controlPlane(4)
        .seeds(Tries.of(2))
        .run(cluster -> {
          int client =
              cluster.hosts().stream()
                  .filter(host -> !cluster.voters().contains(host))
                  .findFirst()
                  .orElseThrow();
          assertThat(cluster.write(client, ofSeconds(1))).isTrue();
          cluster.partition(cluster.leader().orElseThrow());
          assertThat(cluster.write(client, ofSeconds(5))).as("during the election").isTrue();
          for (int second = 0; second < 15; second++) {
            assertThat(cluster.write(client, ofSeconds(1))).as("after it").isTrue();
            cluster.advance(ofSeconds(1));
          }
        });
  }
}
