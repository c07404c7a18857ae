package io.weft.simulator.junit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.gossip.RequestException;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.embed.Membership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** For each guarantee that the guides withhold, some seed must break a service that assumes it. */
class MissingGuaranteesTest {
  private static final byte[] EMPTY = {};

  /** Three members that know each other, and what a test has observed of them. */
  private record Run(MemberCluster cluster, Deployment<Membership> members, StringBuilder seen) {
    Membership on(int host) {
      return members.on(host);
    }

    byte[] see(String what) {
      seen.append(what);
      return EMPTY;
    }

    CompletableFuture<byte[]> request(int from, int to, String name) {
      return on(from).request(on(to).self().id(), name, EMPTY, ofSeconds(2));
    }

    /** Makes host 2 record the requests of these names, and opens the link from host 1. */
    void handle(String... names) {
      for (String name : names) {
        on(2).handle(name, _ -> completedFuture(see(name)));
      }
      var _ = request(1, 2, "connect");
      cluster.advance(ofSeconds(1));
    }
  }

  /** Returns the distinct observations of many seeds. */
  private static Set<String> outcomes(Simulation.Script<Run> script) {
    Set<String> outcomes = new TreeSet<>();
    Simulation.members(3)
        .seeds(30)
        .run(cluster -> {
          Run run =
              new Run(
                  cluster, cluster.deploy(host -> host.membership().start()), new StringBuilder());
          cluster.advance(ofSeconds(3));
          script.run(run);
          cluster.advance(ofSeconds(5));
          outcomes.add(run.seen.toString());
        });
    return outcomes;
  }

  @Test
  void requestsOnOneLinkStartInAnyOrder() {
    assertThat(
            outcomes(run -> {
              run.handle("a", "b");
              var _ = run.request(1, 2, "a");
              var _ = run.request(1, 2, "b");
            }))
        .containsExactly("ab", "ba");
  }

  @Test
  void responsesCompleteInAnotherOrderThanTheyWereSent() {
    assertThat(
            outcomes(run -> {
              CompletableFuture<byte[]> a = new CompletableFuture<>();
              CompletableFuture<byte[]> b = new CompletableFuture<>();
              run.on(2).handle("a", _ -> a);
              run.on(2).handle("b", _ -> b);
              var _ = run.request(1, 2, "a").thenRun(() -> run.see("a"));
              var _ = run.request(1, 2, "b").thenRun(() -> run.see("b"));
              run.cluster.advance(ofSeconds(1));
              a.complete(EMPTY);
              b.complete(EMPTY);
            }))
        .containsExactly("ab", "ba");
  }

  @Test
  void aRequestRunsAfterItTimedOutAndAfterItsRetry() {
    assertThat(
            outcomes(run -> {
              run.handle("first ", "retry ");
              run.cluster.pause(2);
              var _ = run.request(1, 2, "first ").exceptionally(_ -> run.see("timeout "));
              run.cluster.advance(ofMillis(2_100));
              var _ = run.request(1, 2, "retry ");
              run.cluster.advance(ofMillis(100));
              run.cluster.resume(2);
            }))
        .contains("timeout first retry ", "timeout retry first ");
  }

  @Test
  void aRequestWhoseLinkWasLostMayOrMayNotHaveRun() {
    assertThat(
            outcomes(run -> {
              run.on(2)
                  .handle(
                      "a",
                      _ -> {
                        run.see("ran ");
                        return new CompletableFuture<>();
                      });
              run.handle();
              var _ =
                  run.request(1, 2, "a")
                      .exceptionally(e -> run.see(((RequestException) e).reason().name()));
              run.cluster.advance(ofNanos(500_000));
              run.cluster.crash(2);
            }))
        .containsExactly("LINK_LOST", "ran LINK_LOST");
  }

  @Test
  void aRequestOvertakesAnEarlierEventAndRecord() {
    assertThat(
            outcomes(run -> {
              run.handle("request ");
              run.on(2)
                  .listen(event -> {
                    switch (event) {
                      case GossipEvent.UserEventSeen _ -> run.see("event ");
                      case GossipEvent.RecordChanged _ -> run.see("record ");
                      default -> {}
                    }
                  });
              run.on(1).event("e", EMPTY);
              run.on(1).put("k", EMPTY);
              var _ = run.request(1, 2, "request ");
            }))
        .anyMatch(order -> order.startsWith("request "));
  }

  @Test
  void listenersAndHandlersOfOneMemberRunInAnyOrder() {
    assertThat(
            outcomes(run -> {
              run.handle("h");
              run.on(2).listenEvents(_ -> run.see("1"));
              run.on(2).listenEvents(_ -> run.see("2"));
              run.on(2).event("e", EMPTY);
              var _ = run.request(2, 2, "h");
            }))
        .contains("12h", "21h")
        .anyMatch(order -> order.startsWith("h"));
  }

  @Test
  void eventsOfOneSenderArriveInAnyOrder() {
    assertThat(
            outcomes(run -> {
              run.on(2).listenEvents(event -> run.see(event.name()));
              run.cluster.loss(2, 0.6);
              run.on(1).event("a", EMPTY);
              run.cluster.advance(ofMillis(250));
              run.on(1).event("b", EMPTY);
              run.cluster.advance(ofSeconds(1));
              run.cluster.heal();
            }))
        .contains("ab", "ba");
  }

  @Test
  void membersSeeTheEventsOfTwoSendersInDifferentOrders() {
    assertThat(
            outcomes(run -> {
              run.on(3).listenEvents(event -> run.see(event.name()));
              run.on(1).event("a", EMPTY);
              run.on(2).event("b", EMPTY);
            }))
        .containsExactly("ab", "ba");
  }

  @Test
  void anAcceptedEventMayDieWithItsSender() {
    assertThat(
            outcomes(run -> {
              run.on(2).listenEvents(event -> run.see(event.name()));
              run.cluster.loss(1, 0.7);
              run.on(1).event("a", EMPTY);
              run.cluster.advance(ofMillis(100));
              run.cluster.crash(1);
            }))
        .containsExactly("", "a");
  }

  @Test
  void queryHandlersStartInAnyOrder() {
    assertThat(
            outcomes(run -> {
              for (String name : List.of("a", "b")) {
                run.on(1).answer(name, _ -> run.see(name));
                var _ = run.on(1).query(name, EMPTY, QueryFilter.ALL, ofSeconds(2));
              }
            }))
        .containsExactly("ab", "ba");
  }

  @Test
  void aQueryLosesTheAnswerOfAHandlerThatRan() {
    assertThat(
            outcomes(run -> {
              run.on(2).answer("q", _ -> run.see("ran "));
              run.cluster.loss(2, 0.5);
              var _ =
                  run.on(1)
                      .query("q", EMPTY, QueryFilter.ALL, ofSeconds(2))
                      .thenApply(QueryResult::answers)
                      .thenAccept(answers -> run.see("got " + answers));
            }))
        .contains("ran got 0", "ran got 1");
  }

  @Test
  void aListenerSkipsValuesOfARecord() {
    assertThat(
            outcomes(run -> {
              run.on(2)
                  .listen(event -> {
                    if (event instanceof GossipEvent.RecordChanged change
                        && change.value() != null) {
                      run.see(Integer.toString(change.value().length));
                    }
                  });
              run.cluster.loss(2, 0.5);
              run.on(1).put("k", new byte[1]);
              run.cluster.advance(ofMillis(100));
              run.cluster.heal();
              run.on(1).put("k", new byte[2]);
            }))
        .containsExactly("12", "2");
  }

  @Test
  void aFailedMemberMayStillBeRunning() {
    assertThat(
            outcomes(run -> {
              run.cluster.partition(1);
              run.cluster.await(
                  "it is failed",
                  ofSeconds(60),
                  () -> run.cluster.view(2).get(1) == MemberState.FAILED);
              run.see(run.on(1).self().state().name());
            }))
        .containsExactly("ALIVE");
  }

  /** Runs a log under random crashes at syncs, and returns each loss of an acknowledged byte. */
  private static List<Long> lostBytes(BiConsumer<IOException, Runnable> onError) {
    List<Long> lost = new ArrayList<>();
    Simulation.members(1)
        .seeds(20)
        .run(cluster -> {
          long[] acknowledged = {0};
          cluster.deploy(host -> {
            Path file = host.disk().resolve("log");
            if (Files.exists(file) && Files.size(file) < acknowledged[0]) {
              lost.add(acknowledged[0]);
            }
            FileChannel log = FileChannel.open(file, CREATE, APPEND);
            long[] size = {log.size()};
            acknowledged[0] = size[0];
            Runnable acknowledge = () -> acknowledged[0] = size[0];
            return host.scheduler()
                .scheduleAtFixedRate(
                    () -> {
                      try {
                        size[0] += log.write(ByteBuffer.allocate(1));
                        log.force(false);
                        acknowledge.run();
                      } catch (IOException e) {
                        onError.accept(e, acknowledge);
                      }
                    },
                    0,
                    1,
                    TimeUnit.SECONDS);
          });
          cluster.advance(ofSeconds(2));
          cluster.randomFaults(ofSeconds(60), Fault.CRASH_AT_SYNC);
        });
    return lost;
  }

  @Test
  void aRandomFaultFailsASyncAndOnlyIgnoringThatLosesData() {
    assertThat(lostBytes((_, acknowledge) -> acknowledge.run())).isNotEmpty();
    assertThat(
            lostBytes((e, _) -> {
              throw new UncheckedIOException(e);
            }))
        .isEmpty();
  }
}
