package io.weft.simulator.junit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunResult;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The expected hashes come from running these scripts on the jars of release 0.4.0. */
class ReleasedSeedsTest {
  private static List<String> traces(MemberCluster.Application<?> application) {
    return Simulation.members(5)
        .seeds(3)
        .run(
            cluster -> {
              cluster.deploy(application);
              cluster.randomFaults(ofMinutes(2));
              cluster.advance(ofSeconds(90));
              cluster.heal();
              cluster.restart(1);
              cluster.randomFaults(ofSeconds(30), Fault.CRASH, Fault.ONE_WAY);
            })
        .stream()
        .map(RunResult::traceHash)
        .toList();
  }

  private static Host tick(Host host) {
    long delayMillis = 1 + host.random().nextInt(500) + host.clock().millis() % 97;
    var _ = host.scheduler().schedule(() -> tick(host), delayMillis, TimeUnit.MILLISECONDS);
    return host;
  }

  @Test
  void faultsTasksClocksAndRandomNumbersAreUnchanged() {
    assertThat(traces(ReleasedSeedsTest::tick))
        .containsExactly(
            "d974a2a77ec7e31fabfb76c37de9fc06",
            "d5e380ddeb7e4e2883710fd3b3950d7a",
            "3a065f13263dbae92373a583114cbd2a");
  }

  @Test
  void membershipTrafficIsUnchanged() {
    assertThat(traces(host -> host.membership().start()))
        .containsExactly(
            "cec96777670dd091d8fcdd16e18239ff",
            "2dca7be51f946484b4ed82b20efc398e",
            "7dd4b637b4d36b21bc2a29274c5d3fc0");
  }
}
