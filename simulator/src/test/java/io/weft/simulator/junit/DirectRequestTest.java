package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.QueryFilter;
import io.weft.gossip.RequestException;
import io.weft.gossip.RequestException.Reason;
import io.weft.gossip.embed.Membership;
import io.weft.security.identity.NodeId;
import io.weft.testing.Tries;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Direct requests and asynchronous handlers, in virtual time. */
class DirectRequestTest {
  private static final byte[] SMALL = {7};
  private static final Duration TIMEOUT = ofSeconds(5);

  @TempDir Path reports;
  private final List<Integer> delivered = new ArrayList<>();
  private Deployment<Membership> members;
  private List<NodeId> ids;

  private Membership serve(Host host) throws Exception {
    Membership member = host.membership().start();
    member.handle("echo", request -> completedFuture(request.payload()));
    member.handle("never", _ -> new CompletableFuture<>());
    member.handle(
        "slow",
        request -> {
          CompletableFuture<byte[]> later = new CompletableFuture<>();
          var _ =
              host.scheduler()
                  .schedule(() -> later.complete(request.payload()), 3, TimeUnit.SECONDS);
          return later;
        });
    member.handle(
        "record",
        request -> {
          delivered.add(ByteBuffer.wrap(request.payload()).getInt());
          return completedFuture(request.payload());
        });
    return member;
  }

  private void run(int seeds, Duration settle, Simulation.Script<MemberCluster> script) {
    Simulation.members(3)
        .seeds(Tries.of(seeds))
        .reports(reports)
        .run(cluster -> {
          delivered.clear();
          members = cluster.deploy(this::serve);
          ids = members.running().stream().map(member -> member.self().id()).toList();
          cluster.advance(settle);
          script.run(cluster);
        });
  }

  /** Starts after the links to the seeds have closed. */
  private void run(Simulation.Script<MemberCluster> script) {
    run(2, ofSeconds(20), script);
  }

  private CompletableFuture<byte[]> request(int from, int to, String name, byte[] payload) {
    return members.on(from).request(ids.get(to - 1), name, payload, TIMEOUT);
  }

  private static void assertFails(
      CompletableFuture<byte[]> call, Reason reason, boolean mayHaveBeenDelivered) {
    assertThat(call.handle((_, error) -> error).join())
        .isInstanceOfSatisfying(
            RequestException.class,
            e -> {
              assertThat(e.reason()).isEqualTo(reason);
              assertThat(e.mayHaveBeenDelivered()).isEqualTo(mayHaveBeenDelivered);
            });
  }

  @Test
  void requestOnAnOpenLinkTakesOneRoundTrip() {
    run(cluster -> {
      cluster.delay(2, ofMillis(50));
      request(1, 2, "echo", SMALL).join();
      cluster.advance(Duration.ofMinutes(2));
      for (int from : new int[] {1, 2, 1}) {
        Duration start = cluster.elapsed();
        assertThat(request(from, 3 - from, "echo", SMALL).join()).isEqualTo(SMALL);
        assertThat(cluster.elapsed().minus(start)).isBetween(ofMillis(90), ofMillis(115));
      }
    });
  }

  @Test
  void noRequestFailsWhileSeedLinksExpire() {
    run(
        3,
        ofMillis(9_990),
        cluster -> {
          List<CompletableFuture<byte[]>> calls = new ArrayList<>();
          for (int i = 0; i < 600; i++) {
            calls.add(request(1 + i % 3, 1 + i / 3 % 3, "slow", SMALL));
            cluster.advance(ofMillis(2));
          }
          calls.forEach(call -> assertThat(call.join()).isEqualTo(SMALL));
        });
  }

  @Test
  void noRequestFailsWhileTheSeedDialAndARequestsDialRace() {
    run(
        20,
        Duration.ZERO,
        cluster -> {
          while (members.on(1).members().size() < 3) {
            cluster.advance(Duration.ofNanos(100_000));
          }
          List<CompletableFuture<byte[]>> calls = new ArrayList<>();
          for (int i = 0; i < 300; i++) {
            calls.add(request(1, 2 + i % 2, "echo", SMALL));
            cluster.advance(ofMillis(5));
          }
          calls.forEach(call -> assertThat(call.join()).isEqualTo(SMALL));
        });
  }

  @Test
  void slowResponsesSurviveSimultaneousDials() {
    run(
        10,
        ofSeconds(20),
        cluster -> {
          var first = request(1, 2, "slow", SMALL);
          cluster.advance(Duration.ofNanos(cluster.random().nextInt(2_000_000)));
          assertThat(request(2, 1, "slow", SMALL).join()).isEqualTo(first.join());
        });
  }

  @Test
  void failureSaysWhetherTheRequestMayHaveBeenDelivered() {
    run(cluster -> {
      assertFails(request(1, 2, "unknown", SMALL), Reason.NO_HANDLER, false);
      assertFails(request(1, 2, "never", SMALL), Reason.TIMEOUT, true);
      cluster.partition(3);
      assertFails(request(1, 3, "echo", SMALL), Reason.TIMEOUT, false);
      var open = request(1, 2, "never", SMALL);
      cluster.advance(ofMillis(100));
      members.on(2).close();
      assertFails(open, Reason.LINK_LOST, true);
      assertFails(request(1, 2, "echo", SMALL), Reason.UNREACHABLE, false);
    });
  }

  @Test
  void restartedMemberIsReachedWithoutWaitingForTheBackoff() {
    run(cluster -> {
      request(1, 2, "echo", SMALL).join();
      cluster.crash(2);
      cluster.advance(Duration.ofMinutes(5));
      cluster.restart(2);
      assertThat(members.on(1).request(ids.get(1), "echo", SMALL, ofMillis(300)).join())
          .isEqualTo(SMALL);
    });
  }

  @Test
  void outcomesAreTruthfulUnderRandomFaults() {
    run(
        10,
        ofSeconds(2),
        cluster -> {
          List<CompletableFuture<byte[]>> calls = new ArrayList<>();
          cluster.randomFaults(ofSeconds(60));
          for (int i = 0; i < 300; i++) {
            List<Integer> running = cluster.running();
            if (!running.isEmpty()) {
              byte[] payload =
                  ByteBuffer.allocate(i % 50 == 0 ? 1 << 20 : 4).putInt(calls.size()).array();
              calls.add(
                  request(
                      running.get(i % running.size()),
                      1 + cluster.random().nextInt(3),
                      "record",
                      payload));
            }
            cluster.advance(ofMillis(200));
          }
          cluster.heal();
          cluster.advance(ofSeconds(60));
          assertThat(delivered).isNotEmpty().doesNotHaveDuplicates();
          for (int i = 0; i < calls.size(); i++) {
            var call = calls.get(i);
            if (call.isCompletedExceptionally()) {
              if (!((RequestException) call.exceptionNow()).mayHaveBeenDelivered()) {
                assertThat(delivered).doesNotContain(i);
              }
            } else if (call.isDone()) { // otherwise its requester crashed
              assertThat(ByteBuffer.wrap(call.resultNow()).getInt()).isEqualTo(i);
            }
          }
          for (int from : cluster.running()) {
            cluster
                .running()
                .forEach(
                    to -> assertThat(request(from, to, "echo", SMALL).join()).isEqualTo(SMALL));
          }
        });
  }

  @Test
  void queryHandlerForwardsEvenAfterManyStagesNeverCompleted() {
    run(_ -> {
      members
          .on(2)
          .answerAsync(
              "put",
              query ->
                  query.payload().length == 0
                      ? new CompletableFuture<>()
                      : request(2, 3, "echo", query.payload()));
      QueryFilter second = new QueryFilter(new TreeSet<>(Set.of(ids.get(1))), new TreeMap<>());
      for (int i = 0; i < 80; i++) {
        assertThat(members.on(1).query("put", new byte[0], second, ofSeconds(1)).join().answers())
            .isZero();
      }
      var result = members.on(1).query("put", SMALL, second, TIMEOUT).join();
      assertThat(result.responses().getFirst().answer()).isEqualTo(SMALL);
    });
  }
}
