package io.weft.simulator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.gossip.RequestException;
import io.weft.gossip.RequestException.Reason;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.embed.Builder;
import io.weft.gossip.embed.Membership;
import io.weft.security.identity.NodeId;
import io.weft.security.secret.ClusterSecret;
import io.weft.testing.Tries;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Makes the same assertions about members on loopback sockets and in the simulator. */
class MembershipContractTest {
  private static final Duration PATIENCE = ofMinutes(1);
  private static final byte[] EMPTY = {};

  /** Two members that know each other, and the way to wait for them. */
  private record Pair(Membership a, Membership b, BiConsumer<String, BooleanSupplier> waiter) {
    void await(String name, BooleanSupplier condition) {
      waiter.accept(name, condition);
    }

    CompletableFuture<byte[]> request(String name, byte[] payload) {
      return a.request(b.self().id(), name, payload, PATIENCE);
    }

    <T> T result(CompletableFuture<T> future) {
      await("the future completes", future::isDone);
      return future.resultNow();
    }

    void assertFails(CompletableFuture<?> future, Reason reason, boolean mayHaveBeenDelivered) {
      await("the request fails", future::isDone);
      RequestException failure = (RequestException) future.exceptionNow();
      assertThat(failure.reason()).isEqualTo(reason);
      assertThat(failure.mayHaveBeenDelivered()).isEqualTo(mayHaveBeenDelivered);
    }

    /** Gives {@code b} a handler that leaves responding to the test. */
    List<CompletableFuture<byte[]>> handleLater(String name) {
      List<CompletableFuture<byte[]>> calls = new CopyOnWriteArrayList<>();
      b.handle(
          name,
          _ -> {
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            calls.add(response);
            return response;
          });
      return calls;
    }

    void check(Contract contract) {
      await("both have joined", () -> a.members().size() == 2 && b.members().size() == 2);
      contract.check(this);
    }
  }

  private interface Contract {
    void check(Pair pair);
  }

  enum Network {
    SOCKETS,
    SIMULATOR
  }

  private static void on(Network network, Contract contract) throws Exception {
    switch (network) {
      case SOCKETS -> {
        ClusterSecret secret = ClusterSecret.generate("contract");
        try (Membership a = onLoopback("h1", secret).start();
            Membership b = onLoopback("h2", secret).seeds(a.self().address().toString()).start()) {
          new Pair(a, b, MembershipContractTest::awaitInRealTime).check(contract);
        }
      }
      case SIMULATOR ->
          Simulation.members(2)
              .seeds(Tries.of(5))
              .run(cluster -> {
                Deployment<Membership> members = cluster.deploy(host -> host.membership().start());
                new Pair(
                        members.on(1),
                        members.on(2),
                        (name, done) -> cluster.await(name, PATIENCE, done))
                    .check(contract);
              });
    }
  }

  private static Builder onLoopback(String name, ClusterSecret secret) {
    return Membership.builder(name, secret)
        .bind(new PeerAddress(InetAddress.getLoopbackAddress(), 0));
  }

  static void awaitInRealTime(String name, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertThat(Duration.ofNanos(System.nanoTime() - start)).as(name).isLessThan(PATIENCE);
      LockSupport.parkNanos(ofMillis(5).toNanos());
    }
  }

  private static List<Integer> upTo(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @ParameterizedTest
  @EnumSource
  void eachRequestRunsOnceAndGetsItsOwnResponse(Network network) throws Exception {
    on(
        network,
        pair -> {
          List<Integer> handled = new CopyOnWriteArrayList<>();
          pair.b.handle(
              "echo",
              request -> {
                handled.add((int) request.payload()[0]);
                return completedFuture(request.payload());
              });
          byte[] reused = new byte[1];
          List<CompletableFuture<byte[]>> responses = new ArrayList<>();
          for (int i : upTo(100)) {
            reused[0] = (byte) i;
            responses.add(pair.request("echo", reused));
          }
          assertThat(responses.stream().map(response -> (int) pair.result(response)[0]))
              .containsExactlyElementsOf(upTo(100));
          assertThat(handled).containsExactlyInAnyOrderElementsOf(upTo(100));

          byte[] large = new byte[700_000];
          new Random(1).nextBytes(large);
          assertThat(pair.result(pair.request("echo", large))).isEqualTo(large);
          assertThat(pair.result(pair.b.request(pair.b.self().id(), "echo", reused, PATIENCE)))
              .isEqualTo(reused);
        });
  }

  @ParameterizedTest
  @EnumSource
  void aFailureSaysWhetherTheHandlerMayHaveRun(Network network) throws Exception {
    on(
        network,
        pair -> {
          NodeId unknown = NodeId.ofBytes(new byte[NodeId.BYTES]);
          pair.assertFails(
              pair.a.request(unknown, "x", EMPTY, PATIENCE), Reason.UNREACHABLE, false);
          pair.assertFails(pair.request("x", EMPTY), Reason.NO_HANDLER, false);
          pair.b.handle("x", _ -> failedFuture(new IllegalStateException("rejected")));
          pair.assertFails(pair.request("x", EMPTY), Reason.HANDLER_FAILED, true);

          List<CompletableFuture<byte[]>> calls = pair.handleLater("slow");
          pair.assertFails(
              pair.a.request(pair.b.self().id(), "slow", EMPTY, ofMillis(500)),
              Reason.TIMEOUT,
              true);
          List<CompletableFuture<byte[]>> cut = pair.handleLater("cut");
          CompletableFuture<byte[]> open = pair.request("cut", EMPTY);
          pair.await("the handler runs", () -> cut.size() == 1);
          assertThat(calls).hasSizeLessThanOrEqualTo(1);
          pair.b.close();
          pair.assertFails(open, Reason.LINK_LOST, true);
        });
  }

  @ParameterizedTest
  @EnumSource
  void aLaterRequestMayFinishFirstAndCancellingWithdrawsNothing(Network network) throws Exception {
    on(
        network,
        pair -> {
          List<CompletableFuture<byte[]>> calls = pair.handleLater("slow");
          CompletableFuture<byte[]> first = pair.request("slow", EMPTY);
          pair.await("the first runs", () -> calls.size() == 1);
          CompletableFuture<byte[]> second = pair.request("slow", EMPTY);
          pair.await("the second runs", () -> calls.size() == 2);
          calls.get(1).complete(new byte[] {2});
          assertThat(pair.result(second)).containsExactly(2);
          assertThat(first).isNotDone();

          pair.request("slow", EMPTY).cancel(true);
          pair.await("the cancelled request runs", () -> calls.size() == 3);
          pair.a.close();
          pair.assertFails(first, Reason.CLOSED, true);
          assertThatIllegalStateException().isThrownBy(pair.a::members);
        });
  }

  @ParameterizedTest
  @EnumSource
  void eventsAndQueriesReachEveryMemberOnce(Network network) throws Exception {
    on(
        network,
        pair -> {
          List<Integer> atA = new CopyOnWriteArrayList<>();
          List<Integer> atB = new CopyOnWriteArrayList<>();
          pair.a.listenEvents(event -> atA.add((int) event.payload()[0]));
          pair.b.listenEvents(event -> atB.add((int) event.payload()[0]));
          upTo(40)
              .forEach(i -> (i % 2 == 0 ? pair.a : pair.b).event("e", new byte[] {i.byteValue()}));
          pair.await("all events arrive", () -> atA.size() >= 40 && atB.size() >= 40);

          pair.b.answer("name", _ -> "b".getBytes(UTF_8));
          QueryResult result =
              pair.result(pair.a.query("name", EMPTY, QueryFilter.ALL, ofMinutes(1)));
          assertThat(result.responses())
              .extracting(QueryResult.Response::name)
              .containsExactlyInAnyOrder("h1", "h2");
          assertThat(result.answers()).isEqualTo(1);
          assertThat(result.missing()).isEmpty();
          assertThat(List.of(atA, atB))
              .allSatisfy(seen -> assertThat(seen).containsExactlyInAnyOrderElementsOf(upTo(40)));
        });
  }

  @ParameterizedTest
  @EnumSource
  void recordsNeverGoBackAndEndWithTheirOwner(Network network) throws Exception {
    on(
        network,
        pair -> {
          List<Integer> sizes = new CopyOnWriteArrayList<>();
          pair.a.listen(event -> {
            if (event instanceof GossipEvent.RecordChanged change && change.value() != null) {
              sizes.add(change.value().length);
            }
          });
          upTo(21).forEach(i -> pair.b.put("k", new byte[100 * i]));
          pair.await("the last value arrives", () -> sizes.contains(2_000));
          assertThat(sizes).isSorted();
          NodeId owner = pair.b.self().id();
          assertThat(pair.a.records("k")).containsKey(owner);

          pair.b.leave();
          pair.await(
              "it has left",
              () ->
                  pair.a.members().stream().map(Member::state).anyMatch(MemberState.LEFT::equals));
          assertThat(pair.a.records("k")).doesNotContainKey(owner);
        });
  }
}
