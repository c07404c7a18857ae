package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.RequestException;
import io.weft.gossip.RequestException.Reason;
import io.weft.gossip.embed.Membership;
import io.weft.security.identity.NodeId;
import io.weft.testing.Tries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leaving member finishes first, and one-way messages, in virtual time. */
class LeaveTest {
  private static final byte[] SMALL = {7};
  private static final Duration TIMEOUT = ofSeconds(60);
  private static final Duration DRAIN = ofSeconds(8);

  @TempDir Path reports;
  private final List<String> seen = new ArrayList<>();
  private Membership client;
  private Membership leaver;
  private Host leaverHost;
  private NodeId leaverId;

  private Membership serve(Host host) throws Exception {
    Membership member = host.membership().drainTimeout(DRAIN).start();
    member.listenEvents(event -> seen.add("event on " + host.name()));
    member.handle("never", _ -> new CompletableFuture<>());
    member.handle("slow", request -> later(host, request.payload()));
    member.answerAsync("slow", query -> later(host, query.payload()));
    member.handle("fails", _ -> CompletableFuture.failedFuture(new IllegalStateException("no")));
    member.handle(
        "stop",
        _ -> {
          member.leave();
          return completedFuture(SMALL);
        });
    if (host.name().equals("h2")) {
      leaverHost = host;
    }
    return member;
  }

  private CompletableFuture<byte[]> later(Host host, byte[] payload) {
    seen.add("started on " + host.name());
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    Runnable finish =
        () -> {
          seen.add("finished on " + host.name());
          result.complete(payload);
        };
    var _ = host.scheduler().schedule(finish, 3, TimeUnit.SECONDS);
    return result;
  }

  private void run(Simulation.Script<MemberCluster> script) {
    Simulation.members(3)
        .seeds(Tries.of(3))
        .reports(reports)
        .run(cluster -> {
          seen.clear();
          Deployment<Membership> members = cluster.deploy(this::serve);
          cluster.advance(ofSeconds(20));
          client = members.on(1);
          leaver = members.on(2);
          leaverId = client.member("h2").orElseThrow().id();
          script.run(cluster);
        });
  }

  private Duration leave(MemberCluster cluster) {
    Duration start = cluster.elapsed();
    leaver.leave();
    return cluster.elapsed().minus(start);
  }

  private void awaitLeft(MemberCluster cluster) {
    cluster.await(
        "h2 has left",
        TIMEOUT,
        () -> client.member("h2").map(Member::state).orElseThrow() == MemberState.LEFT);
  }

  private static RequestException failure(CompletableFuture<?> call) {
    return (RequestException) call.handle((_, error) -> error).join();
  }

  @Test
  void runningHandlersRespondAndNewRequestsAreRefused() {
    run(cluster -> {
      byte[] large = new byte[2_000_000]; // several flow-control windows
      var request = client.request(leaverId, "slow", large, TIMEOUT);
      var query = client.query("slow", SMALL, QueryFilter.ALL, ofSeconds(10));
      cluster.await("the handlers run", TIMEOUT, () -> seen.size() == 4);
      leaverHost.scheduler().execute(() -> Thread.startVirtualThread(leaver::leave));
      cluster.advance(ofMillis(100));
      RequestException refused = failure(client.request(leaverId, "slow", SMALL, TIMEOUT));
      assertThat(refused.reason()).isEqualTo(Reason.UNREACHABLE);
      assertThat(refused.mayHaveBeenDelivered()).isFalse();
      assertThat(request.join()).hasSize(large.length);
      assertThat(query.join().missing()).isEmpty();
      awaitLeft(cluster);
    });
  }

  @Test
  void blockedHandlerRespondsBeforeAnotherHandlerLeaves() {
    run(cluster -> {
      leaver.handle("block", r -> completedFuture(later(leaverHost, r.payload()).join()));
      var blocked = client.request(leaverId, "block", SMALL, TIMEOUT);
      cluster.await("the handler runs", TIMEOUT, () -> seen.size() == 1);
      assertThat(client.request(leaverId, "stop", SMALL, TIMEOUT).join()).isEqualTo(SMALL);
      assertThat(blocked.join()).isEqualTo(SMALL);
      awaitLeft(cluster);
    });
  }

  @Test
  void taskThatLeavesCanStartAnotherMember() {
    run(cluster -> {
      Callable<Membership> rejoin =
          () -> {
            leaver.event("goodbye", SMALL);
            leaver.leave();
            return serve(leaverHost);
          };
      Membership next = leaverHost.scheduler().submit(rejoin).get();
      cluster.advance(ofSeconds(20));
      assertThat(client.member("h2").orElseThrow().present()).isTrue();
      assertThat(client.request(next.self().id(), "slow", SMALL, TIMEOUT).join()).isEqualTo(SMALL);
    });
  }

  @Test
  void idleMemberDoesNotWait() {
    run(cluster -> assertThat(leave(cluster)).isLessThan(ofSeconds(2)));
  }

  @Test
  void stuckHandlerDelaysLeavingByTheDrainTimeout() {
    run(cluster -> {
      var request = client.request(leaverId, "never", SMALL, TIMEOUT);
      cluster.advance(ofSeconds(1));
      assertThat(leave(cluster)).isBetween(DRAIN, DRAIN.plusSeconds(2));
      assertThat(failure(request).mayHaveBeenDelivered()).isTrue();
      awaitLeft(cluster);
    });
  }

  @Test
  void handlerThatLeavesStillResponds() {
    run(cluster -> {
      assertThat(client.request(leaverId, "stop", SMALL, TIMEOUT).join()).isEqualTo(SMALL);
      awaitLeft(cluster);
    });
  }

  @Test
  void acceptedEventsAndMessagesAreDeliveredFirst() {
    run(cluster -> {
      leaver.event("first", SMALL); // bursts need peers that have responded
      cluster.advance(ofSeconds(2));
      cluster.delay(2, ofMillis(150));
      for (int i = 1; i < 500; i++) {
        leaver.event("evict", new byte[400]);
      }
      var message = leaver.send(client.self().id(), "slow", SMALL, TIMEOUT);
      leave(cluster);
      cluster.advance(ofSeconds(5));
      assertThat(message).isCompleted();
      assertThat(seen).filteredOn("event on h1"::equals).hasSize(500);
      assertThat(seen).filteredOn("event on h3"::equals).hasSize(500);
      assertThat(seen).containsOnlyOnce("finished on h1");
    });
  }

  @Test
  void oneWayMessageIsConfirmedBeforeItsHandlerEnds() {
    run(cluster -> {
      client.send(leaverId, "slow", SMALL, TIMEOUT).join();
      assertThat(seen).doesNotContain("finished on h2");
      leave(cluster);
      assertThat(seen).containsExactly("started on h2", "finished on h2");
    });
  }

  @Test
  void failedOneWayMessagesAreCounted() {
    run(cluster -> {
      assertThat(failure(client.send(leaverId, "unknown", SMALL, TIMEOUT)).reason())
          .isEqualTo(Reason.NO_HANDLER);
      client.send(leaverId, "fails", SMALL, TIMEOUT).join();
      cluster.advance(ofSeconds(1));
      assertThat(client.dropped()).containsEntry("SEND_FAILED", 1L);
      assertThat(leaver.dropped()).containsEntry("ONE_WAY_HANDLER_FAILED", 1L);
      assertThat(client.member("h4")).isEmpty();
    });
  }
}
