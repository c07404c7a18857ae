package io.weft.simulator.junit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.embed.Membership;
import io.weft.simulator.fleet.RunResult;
import io.weft.testing.Tries;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A recorded seed keeps its schedule of named faults across releases, so never update a hash. They
 * come from release 0.5.0, where the first six kinds were the default.
 */
class ReleasedSeedsTest {
  private static final int SEEDS = 8;
  private static final Fault[] RECORDED_KINDS = {
    Fault.PARTITION,
    Fault.ONE_WAY,
    Fault.BRIDGE,
    Fault.DELAY,
    Fault.LOSS,
    Fault.CRASH,
    Fault.CRASH_AT_SYNC,
    Fault.PAUSE,
    Fault.CLOCK_JUMP,
    Fault.CLOCK_DRIFT,
    Fault.HOLD
  };

  private static List<List<String>> schedules(
      int hosts, int seeds, Fault[] kinds, MemberCluster.Application<?> application) {
    return Simulation.members(hosts)
        .seeds(seeds)
        .run(cluster -> {
          cluster.deploy(application);
          cluster.randomFaults(ofMinutes(1), kinds);
          cluster.advance(ofSeconds(45));
          cluster.heal();
          cluster.randomFaults(ofSeconds(30), kinds);
        })
        .stream()
        .map(RunResult::notes)
        .toList();
  }

  private static Host gossip(Host host) throws Exception {
    Membership member = host.membership().start();
    var _ =
        host.scheduler()
            .scheduleAtFixedRate(
                () -> member.put("k", new byte[host.random().nextInt(2_000)]),
                0,
                3,
                TimeUnit.SECONDS);
    return host;
  }

  @ParameterizedTest
  @CsvSource({
    "false, 3, -1974105114",
    "false, 5, 138970327",
    "true, 3, -1007073366",
    "true, 5, 1900020775"
  })
  void aSeedKeepsItsFaultScheduleWhateverTheTraffic(boolean allKinds, int hosts, int hash) {
    Fault[] kinds = allKinds ? RECORDED_KINDS : Arrays.copyOf(RECORDED_KINDS, 6);
    List<List<String>> idle = schedules(hosts, SEEDS, kinds, host -> host);
    assertThat(idle.hashCode()).as("the hash of %s", idle).isEqualTo(hash);
    int seeds = Tries.of(SEEDS);
    assertThat(schedules(hosts, seeds, kinds, ReleasedSeedsTest::gossip))
        .isEqualTo(idle.subList(0, seeds));
  }
}
