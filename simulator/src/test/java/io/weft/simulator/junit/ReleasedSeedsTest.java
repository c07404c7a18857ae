package io.weft.simulator.junit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.embed.Membership;
import io.weft.simulator.fleet.RunResult;
import java.time.Clock;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The expected hashes come from running these scripts on the jars of releases 0.4.0 (traces) and
 * 0.5.0 (fault schedules). Users have recorded such seeds, so never update a hash.
 */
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

  private static List<List<String>> schedules(
      int hosts, Fault[] kinds, MemberCluster.Application<?> application) {
    return Simulation.members(hosts)
        .seeds(8)
        .run(
            cluster -> {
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
  void aSeedKeepsItsFaultScheduleWhateverTheTraffic(boolean everyKind, int hosts, int hash) {
    Fault[] kinds = everyKind ? Fault.values() : new Fault[0];
    List<List<String>> idle = schedules(hosts, kinds, host -> host);
    assertThat(idle.hashCode()).as("the hash of %s", idle).isEqualTo(hash);
    assertThat(schedules(hosts, kinds, ReleasedSeedsTest::gossip)).isEqualTo(idle);
  }

  /** The wall clock's progress in each second of some runs, in milliseconds. */
  private static LongSummaryStatistics clockSteps(Fault... kinds) {
    LongSummaryStatistics steps = new LongSummaryStatistics();
    Simulation.members(1)
        .seeds(20)
        .run(
            cluster -> {
              Clock clock = cluster.deploy(Host::clock).on(1);
              cluster.randomFaults(ofMinutes(1), kinds);
              for (int second = 0; second < 65; second++) {
                long before = clock.millis();
                cluster.advance(ofSeconds(1));
                steps.accept(clock.millis() - before);
                if (second == 40) {
                  cluster.heal();
                }
              }
            });
    return steps;
  }

  @Test
  void passingEveryKindOfFaultTurnsNoClockBack() {
    LongSummaryStatistics steps = clockSteps(Fault.values());
    assertThat(steps.getMin()).isBetween(400L, 550L);
    assertThat(steps.getMax()).isGreaterThan(10_000);
    assertThat(clockSteps(Fault.CLOCK_JUMP).getMin()).isNegative();
  }
}
