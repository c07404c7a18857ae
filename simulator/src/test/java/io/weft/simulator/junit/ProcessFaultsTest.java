package io.weft.simulator.junit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.embed.Membership;
import io.weft.testing.Tries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.ScheduledFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessFaultsTest {
  /**
   * Ticks once a second: syncs a file, reads the clock, and sends the tick's number to its peers.
   */
  private static final class Ticker {
    final Host host;
    final Membership membership;
    final List<Long> ticks = new ArrayList<>();
    final List<Integer> received = new ArrayList<>();

    Ticker(Host host) throws IOException {
      this.host = host;
      membership = host.membership().start();
      membership.handle(
          "tick",
          request -> {
            received.add((int) request.payload()[0]);
            return completedFuture(new byte[0]);
          });
      var _ = host.scheduler().scheduleWithFixedDelay(this::tick, 1, 1, SECONDS);
    }

    private void tick() {
      ticks.add(host.clock().millis());
      try {
        Files.writeString(host.disk().resolve("tick"), "x", CREATE, DSYNC);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      for (Member peer : membership.members()) {
        if (!peer.name().equals(host.name())) {
          var _ =
              membership.request(peer.id(), "tick", new byte[] {(byte) ticks.size()}, ofMinutes(1));
        }
      }
    }
  }

  private static Deployment<Ticker> afterThreeTicks(MemberCluster cluster) {
    Deployment<Ticker> tickers = cluster.deploy(Ticker::new);
    cluster.advance(ofMillis(3_500));
    tickers.running().forEach(ticker -> ticker.received.clear());
    return tickers;
  }

  private static boolean allAlive(Cluster cluster) {
    return cluster.hosts().stream()
        .allMatch(host ->
            Collections.frequency(cluster.view(host).values(), MemberState.ALIVE)
                == cluster.hosts().size());
  }

  private static long skewMillis(Deployment<Ticker> tickers) {
    return tickers.on(1).host.clock().millis() - tickers.on(2).host.clock().millis();
  }

  @Test
  void aPausedProcessDoesNothingAndThenCatchesUp() {
    Simulation.members(2)
        .seeds(Tries.of(5))
        .run(cluster -> {
          Ticker ticker = afterThreeTicks(cluster).on(1);
          cluster.pause(1);
          cluster.advance(ofSeconds(2));
          assertThat(ticker.ticks).hasSize(3);
          assertThat(ticker.received).isEmpty();
          cluster.resume(1);
          cluster.advance(ofSeconds(3));
          assertThat(ticker.ticks.get(3) - ticker.ticks.get(2)).isEqualTo(2_500);
          assertThat(ticker.received).containsExactlyInAnyOrder(4, 5, 6, 7, 8);

          cluster.pause(1);
          cluster.advance(ofMinutes(1));
          assertThat(cluster.view(2).get(1)).isNotEqualTo(MemberState.ALIVE);
          assertThat(cluster.view(1).get(2)).isEqualTo(MemberState.ALIVE);
          int ticks = ticker.ticks.size();
          cluster.restart(1);
          cluster.await("the new process joins", ofMinutes(1), () -> allAlive(cluster));
          assertThat(ticker.ticks).hasSize(ticks);
        });
  }

  @Test
  void heldMessagesArriveInOrderOnRelease() {
    Simulation.members(2)
        .seeds(Tries.of(5))
        .run(cluster -> {
          Deployment<Ticker> tickers = afterThreeTicks(cluster);
          cluster.hold(1, 2);
          cluster.advance(ofSeconds(3));
          assertThat(tickers.on(1).received).containsExactly(4, 5, 6);
          assertThat(tickers.on(2).received).isEmpty();
          cluster.release(1, 2);
          cluster.advance(ofMillis(1));
          assertThat(tickers.on(2).received).containsExactly(4, 5, 6);
        });
  }

  @Test
  void aJumpMovesOnlyTheWallClockAndSurvivesARestart() {
    Simulation.members(2)
        .run(cluster -> {
          Deployment<Ticker> tickers = afterThreeTicks(cluster);
          cluster.jumpClock(1, ofMinutes(-5));
          cluster.advance(ofSeconds(2));
          assertThat(tickers.on(1).ticks).hasSize(5);
          cluster.restart(1);
          cluster.advance(ofMinutes(1));
          assertThat(allAlive(cluster)).isTrue();
          assertThat(skewMillis(tickers)).isEqualTo(-300_000);
          cluster.heal();
          assertThat(skewMillis(tickers)).isZero();
        });
  }

  @Test
  void driftAlsoMovesPendingTimers() {
    Simulation.members(2)
        .run(cluster -> {
          Deployment<Ticker> tickers = afterThreeTicks(cluster);
          ScheduledFuture<Duration> timer =
              tickers.on(1).host.scheduler().schedule(cluster::elapsed, 30, SECONDS);
          cluster.driftClock(1, 2);
          cluster.advance(ofSeconds(10));
          assertThat(tickers.on(1).ticks).hasSize(23);
          assertThat(timer.getDelay(SECONDS)).isEqualTo(10);
          cluster.heal();
          assertThat(timer.get()).isEqualTo(ofMillis(23_500));
          assertThat(skewMillis(tickers)).isEqualTo(10_000);
          assertThatThrownBy(() -> cluster.driftClock(1, 0)).hasMessageContaining("from 0.1 to 10");
        });
  }

  @ParameterizedTest
  @Tag("ci")
  @CsvSource({
    "PAUSE, pause {",
    "HOLD, hold {",
    "CLOCK_JUMP, clockJump {",
    "CLOCK_DRIFT, clockDrift {",
    "CRASH_AT_SYNC, during a sync"
  })
  void aRandomFaultIsFoundAndShrunk(Fault fault, String text, @TempDir Path reports) {
    Simulation.Script<MemberCluster> script =
        cluster -> {
          Deployment<Ticker> tickers = afterThreeTicks(cluster);
          cluster.always("undisturbed", () -> allAlive(cluster) && skewMillis(tickers) == 0);
          cluster.randomFaults(ofMinutes(1), fault);
        };
    assertThatThrownBy(() -> Simulation.members(3).seeds(5).reports(reports).run(script))
        .hasMessageContainingAll("undisturbed", "random faults to 1,", text);
  }

  @Test
  void passingEveryKindOfFaultAlsoTurnsClocksBack() {
    LongSummaryStatistics steps = new LongSummaryStatistics();
    Simulation.members(1)
        .seeds(20)
        .run(cluster -> {
          Clock clock = cluster.deploy(Host::clock).on(1);
          cluster.randomFaults(ofMinutes(1), Fault.values());
          for (int second = 0; second < 65; second++) {
            long before = clock.millis();
            cluster.advance(ofSeconds(1));
            steps.accept(clock.millis() - before);
          }
        });
    assertThat(steps.getMin()).isLessThan(-10_000);
    assertThat(steps.getMax()).isGreaterThan(10_000);
  }

  @Test
  void membersRecoverFromAllFaultsTogether() {
    Simulation.members(3)
        .seeds(Tries.of(10))
        .run(cluster -> {
          afterThreeTicks(cluster);
          survive(cluster, Fault.values());
        });
  }

  @Test
  @Tag("ci")
  void agentsRecoverFromTheSameFaults() {
    Simulation.controlPlane(3)
        .run(cluster ->
            survive(
                cluster,
                Fault.PAUSE,
                Fault.HOLD,
                Fault.CLOCK_JUMP,
                Fault.CLOCK_DRIFT,
                Fault.CRASH_AT_SYNC));
  }

  private static void survive(Cluster cluster, Fault... faults) {
    cluster.randomFaults(ofMinutes(1), faults);
    cluster.advance(ofMinutes(1));
    cluster.await("all are alive", ofMinutes(2), () -> allAlive(cluster));
  }
}
