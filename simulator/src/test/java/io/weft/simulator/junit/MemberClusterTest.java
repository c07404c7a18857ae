package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.gossip.MemberState;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.gossip.UserEvent;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.embed.Membership;
import io.weft.testing.Tries;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class MemberClusterTest {
  private static final Simulation<MemberCluster> THREE = Simulation.members(3);

  private static Deployment<Membership> formed(MemberCluster cluster) {
    Deployment<Membership> members = cluster.deploy(host -> host.membership().start());
    members.on(2).put("http", new byte[1]);
    cluster.advance(ofSeconds(15));
    assertThat(keys(members.on(1))).containsExactly("http");
    return members;
  }

  private static List<String> keys(Membership member) {
    return member.records("").values().stream().flatMap(map -> map.keySet().stream()).toList();
  }

  private static void awaitState(Cluster cluster, int member, MemberState state) {
    cluster.await(
        member + " is " + state, ofMinutes(2), () -> cluster.view(1).get(member) == state);
  }

  private static CompletableFuture<QueryResult> ping(Membership member) {
    return member.query("ping", new byte[0], QueryFilter.ALL, ofSeconds(5));
  }

  @Test
  void aQueryLosesNoAnswerWhenTheLinksToSeedsClose() {
    Simulation.members(3)
        .seeds(Tries.of(20))
        .run(cluster -> {
          var nodes = cluster.deploy(host -> host.membership().start());
          nodes.running().forEach(node -> node.answer("echo", query -> query.payload()));
          cluster.advance(ofSeconds(10));
          var result = nodes.on(1).query("echo", new byte[1], QueryFilter.ALL, ofSeconds(3));
          assertThat(result.join().answers()).isEqualTo(3);
        });
  }

  @Test
  void aListenerAddedDuringAPartitionGetsTheRecordsAfterIt() {
    THREE.run(cluster -> {
      Membership first = formed(cluster).on(1);
      cluster.partition(2);
      awaitState(cluster, 2, MemberState.FAILED);
      List<GossipEvent> seen = new ArrayList<>();
      first.listen(seen::add);
      cluster.advance(ofSeconds(1));
      assertThat(seen).noneMatch(GossipEvent.RecordChanged.class::isInstance);
      cluster.heal();
      awaitState(cluster, 2, MemberState.ALIVE);
      assertThat(seen)
          .anyMatch(e -> e instanceof GossipEvent.RecordChanged r && r.key().equals("http"));
    });
  }

  @Test
  void aRestartDropsTheOldRecordsAtOnce() {
    THREE
        .seeds(Tries.of(5))
        .run(cluster -> {
          Deployment<Membership> members = formed(cluster);
          Membership old = members.on(2);
          cluster.restart(2);
          cluster.await("records gone", ofSeconds(1), () -> keys(members.on(1)).isEmpty());
          assertThatThrownBy(old::members).hasMessageContaining("host 2 that has crashed");
        });
  }

  @Test
  void aRemovedListenerGetsNothingMore() {
    THREE.run(cluster -> {
      Membership first = formed(cluster).on(1);
      List<GossipEvent> kept = new ArrayList<>();
      List<Object> removed = new ArrayList<>();
      Consumer<GossipEvent> changes = removed::add;
      Consumer<UserEvent> events = removed::add;
      first.listen(kept::add);
      first.listen(changes);
      first.listenEvents(events);
      assertThat(first.removeListener(changes)).isTrue();
      assertThat(first.removeListener(events)).isTrue();
      assertThat(first.removeListener(events)).isFalse();
      first.event("deploy", new byte[0]);
      cluster.advance(ofSeconds(1));
      assertThat(kept).anyMatch(GossipEvent.UserEventSeen.class::isInstance);
      assertThat(removed).isEmpty();
    });
  }

  @Test
  void eachFaultHasItsEffectUntilItIsHealed() {
    THREE.run(cluster -> {
      Deployment<Membership> members = formed(cluster);
      cluster.delay(2, ofMillis(300));
      assertThat(ping(members.on(1)).join().responses().getLast().millis())
          .isGreaterThanOrEqualTo(600);
      cluster.heal();
      assertThat(ping(members.on(1)).get().responses().getLast().millis()).isLessThan(600);

      cluster.partitionOneWay(2);
      members.on(1).put("in", new byte[1]);
      members.on(2).put("out", new byte[1]);
      cluster.advance(ofSeconds(2));
      assertThat(keys(members.on(2))).contains("in");
      assertThat(keys(members.on(1))).doesNotContain("out");
      cluster.heal();

      cluster.disconnect(1, 2);
      cluster.advance(ofMinutes(1));
      assertThat(keys(members.on(1))).as("through host 3").contains("out");
      cluster.crash(3);
      awaitState(cluster, 2, MemberState.FAILED);
      cluster.heal();
      awaitState(cluster, 2, MemberState.ALIVE);
      assertThat(cluster.running()).containsExactly(1, 2);

      cluster.restart(3);
      awaitState(cluster, 3, MemberState.ALIVE);
      cluster.loss(2, 1);
      awaitState(cluster, 2, MemberState.FAILED);
      members.on(3).leave();
      awaitState(cluster, 3, MemberState.LEFT);
    });
  }

  @Test
  void healEndsRandomFaults() {
    THREE.run(cluster -> {
      cluster.deploy(Host::number);
      cluster.randomFaults(ofMinutes(1), Fault.CRASH);
      cluster.await("a crash", ofSeconds(1), () -> cluster.running().size() < 3);
      cluster.heal();
      cluster.always("all run", () -> cluster.running().size() == 3);
      cluster.advance(ofMinutes(1));
    });
  }

  @Test
  void tasksFollowTheVirtualClockUntilCancelledShutDownOrCrashed() {
    THREE.run(cluster -> {
      List<String> ticks = new ArrayList<>();
      List<Future<?>> timers = new ArrayList<>();
      Deployment<Host> hosts = cluster.deploy(host -> host);
      for (Host host : hosts.running()) {
        long start = host.clock().millis();
        timers.add(
            host.scheduler()
                .scheduleWithFixedDelay(
                    () -> ticks.add(host.name() + "@" + (host.clock().millis() - start)),
                    1,
                    2,
                    SECONDS));
      }
      ScheduledExecutorService scheduler = hosts.on(1).scheduler();
      assertThat(scheduler.schedule(cluster::elapsed, 4, SECONDS).get()).isEqualTo(ofSeconds(4));
      assertThatThrownBy(() -> scheduler.submit(() -> Integer.valueOf(hosts.on(1).name())).get())
          .hasCauseInstanceOf(NumberFormatException.class);
      scheduler.close();
      timers.get(1).cancel(false);
      cluster.crash(3);
      cluster.advance(ofSeconds(10));
      assertThat(ticks)
          .containsExactly("h1@1000", "h2@1000", "h3@1000", "h1@3000", "h2@3000", "h3@3000");
      assertThatThrownBy(() -> scheduler.execute(ticks::clear))
          .isInstanceOf(RejectedExecutionException.class);
    });
  }

  @Test
  void invalidArgumentsNameTheirCause() {
    THREE.run(cluster -> {
      assertThatThrownBy(() -> cluster.crash(0)).hasMessageContaining("numbered 1 to 3");
      assertThatThrownBy(cluster::partition).hasMessageContaining("at least one host");
      assertThatThrownBy(() -> cluster.partition(1, 2, 3)).hasMessageContaining("two sides");
      assertThatThrownBy(() -> cluster.loss(1, 50)).hasMessageContaining("from 0 to 1");
      assertThatThrownBy(() -> cluster.advance(ofSeconds(-1))).hasMessageContaining("from zero");
      assertThatThrownBy(() -> cluster.restart(1)).hasMessageContaining("call deploy()");
    });
  }
}
