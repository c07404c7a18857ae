package io.weft.simulator.junit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;

import io.weft.gossip.MemberState;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.embed.Membership;
import io.weft.simulator.fleet.RunResult;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How failures are found, replayed and explained. */
class SimulationTest {
  @TempDir Path reports;

  private String failure(Simulation.Script<MemberCluster> script) {
    Throwable failure =
        catchThrowable(() -> Simulation.members(3).seeds(20).reports(reports).run(script));
    assertThat(failure).isInstanceOf(AssertionError.class);
    return failure.getMessage();
  }

  private String failureOf(Consumer<Host> application) {
    return failure(cluster -> {
      cluster.deploy(host -> {
        application.accept(host);
        return host;
      });
      cluster.advance(ofSeconds(1));
    });
  }

  private static void nobodyFails(MemberCluster cluster) {
    cluster.deploy(host -> host.membership().start());
    cluster.advance(ofSeconds(2));
    cluster.always("nobody fails", () -> !cluster.view(1).containsValue(MemberState.FAILED));
    cluster.randomFaults(ofMinutes(1), Fault.PARTITION, Fault.DELAY);
  }

  @Test
  void aFailureIsShrunkReportedAndReplayedExactly() throws IOException {
    String message = failure(SimulationTest::nobodyFails);
    assertThat(message)
        .contains("nobody fails", "random faults to 1,", "partition [[")
        .doesNotContain("delay");
    Path report = Path.of(URI.create(message.substring(message.indexOf("file:"))));
    assertThat(Files.readString(report)).contains("\"invariant\":\"nobody fails\"", "\"suspect\"");
    try {
      System.setProperty("weft.seed", message.replaceFirst("(?s).*-Dweft.seed=(\\d+).*", "$1"));
      assertThat(failure(SimulationTest::nobodyFails)).isEqualTo(message);
      System.setProperty("weft.seed", "77");
      assertThat(Simulation.members(1).seeds(3).run(_ -> {}))
          .extracting(RunResult::seed)
          .containsExactly(77L);
    } finally {
      System.clearProperty("weft.seed");
    }
  }

  @Test
  void timeoutsAndExceptionsInCallbacksFailTheTest() {
    assertThat(failure(cluster -> cluster.await("never", ofSeconds(3), () -> false)))
        .contains("at 3.000 s: never: still false");
    assertThat(failureOf(host -> host.scheduler().execute(() -> assertThat(host.name()).isEmpty())))
        .contains("at SimulationTest.java:", "h1");
    assertThat(
            failure(cluster -> {
              cluster
                  .deploy(host -> host.membership().start())
                  .on(1)
                  .listen(event -> assertThat(event).isNull());
              cluster.advance(ofSeconds(1));
            }))
        .contains("MemberJoined");
  }

  @Test
  void aScriptCannotPassByAccident() {
    assertThat(
            failure(cluster -> {
              cluster.randomFaults(ofMinutes(1));
              cluster.heal();
            }))
        .contains("call advance() first");
    assertThat(
            failure(cluster ->
                cluster.await(
                    "too slow",
                    ofSeconds(1),
                    () -> {
                      cluster.advance(ofSeconds(2));
                      return true;
                    })))
        .contains("too slow");
    assertThat(
            failure(
                cluster -> cluster.deploy(Host::scheduler).on(1).execute(() -> fail("last step"))))
        .contains("last step");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void anAssertionInAFuturesCallbackFailsTheTest(int addedAfterSeconds) {
    Simulation.Script<MemberCluster> script =
        cluster -> {
          Membership first = cluster.deploy(host -> host.membership().start()).on(1);
          var query = first.query("q", new byte[0], QueryFilter.ALL, ofSeconds(1));
          cluster.advance(ofSeconds(addedAfterSeconds));
          var _ = query.thenRun(() -> fail("in a callback"));
          cluster.advance(ofSeconds(5));
        };
    assertThat(failure(script)).contains("in a callback");
  }

  @Test
  void aRealClockIsReportedWithTheFirstDifference() {
    assertThat(
            failure(cluster -> {
              Membership second = cluster.deploy(host -> host.membership().start()).on(2);
              cluster.advance(ofSeconds(5));
              second.put("time", Long.toString(System.nanoTime()).getBytes(StandardCharsets.UTF_8));
              cluster.advance(ofSeconds(1));
            }))
        .contains("not deterministic", "first run: at 5.", "h2's record sent (time): ");
  }

  @Test
  void aMessageThatDiffersIsShownFromNearItsFirstDifference() {
    AtomicInteger shared = new AtomicInteger();
    assertThat(
            failure(cluster -> {
              Deployment<Membership> members = cluster.deploy(h -> h.membership().start());
              cluster.advance(ofSeconds(5));
              String text = "x".repeat(500) + "\0round " + shared.incrementAndGet();
              byte[] payload = text.getBytes(StandardCharsets.UTF_8);
              var _ =
                  members.on(1).request(members.on(2).self().id(), "merge", payload, ofSeconds(1));
              cluster.advance(ofSeconds(1));
            }))
        .contains("not deterministic", "h1's request sent (merge), peer h2: \"...xxx")
        .containsSubsequence("first run:", "x\\x00round 1\"", "replay:", "x\\x00round 2\"");
  }

  @Test
  void theShrunkFaultsPrecedeALongMessage() {
    String message =
        failure(cluster -> {
          Deployment<Host> hosts = cluster.deploy(host -> host);
          cluster.randomFaults(ofMinutes(1), Fault.CRASH);
          cluster.advance(ofSeconds(1));
          if (hosts.running().size() < 3) {
            throw new AssertionError("a host is down\nmore details");
          }
        });
    assertThat(message)
        .matches("(?s)Seed [^\n]*down\nShrunk [^\n]*down\n  [^\n]*crash.*\nmore details\n.*");
  }

  @Test
  void aHistoryIsCheckedUnaskedAfterTheLastFault() {
    assertThat(
            failure(cluster -> {
              History<Integer> history = cluster.history(0);
              history.write("k", 1).ok(null);
              history.assertLinearizable();
              Runnable stale = () -> history.read("k").ok(0);
              cluster.deploy(host -> host.scheduler().schedule(stale, 9, TimeUnit.SECONDS), 1);
              cluster.randomFaults(ofSeconds(10), Fault.LOSS);
            }))
        .contains("at 10.000 s: history: key 'k' is not linearizable", "is the initial one");
  }

  @Test
  void aHistoryNeedsAResponseInSomeSeed() {
    assertThat(failure(cluster -> cluster.history(0).read("k"))).contains("in any seed");
    Simulation.Script<MemberCluster> sometimes =
        cluster -> {
          var _ = cluster.history("never used");
          History.Call read = cluster.history(0).read("k");
          if (cluster.random().nextBoolean()) {
            read.ok(0);
          }
        };
    assertThat(Simulation.members(1).seeds(10).run(sometimes)).hasSize(10);
  }

  @Test
  void aRealThreadThatCallsTheSimulationIsReported() {
    assertThat(
            failure(cluster -> {
              var clock = cluster.deploy(Host::clock).on(1);
              Thread.ofPlatform().start(new FutureTask<>(clock::millis)).join();
            }))
        .contains("not deterministic", "called into the simulation");
  }

  @Test
  void codeThatWouldHangFailsInstead() {
    assertThat(failure(cluster -> cluster.deploy(host -> host.scheduler().submit(() -> 1).get())))
        .contains("cannot block");
    assertThat(failureOf(SimulationTest::spin)).contains("busy loop");
  }

  private static void spin(Host host) {
    host.scheduler().execute(() -> spin(host));
  }
}
