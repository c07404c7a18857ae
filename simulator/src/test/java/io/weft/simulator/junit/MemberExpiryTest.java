package io.weft.simulator.junit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.embed.Membership;
import io.weft.testing.Tries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberExpiryTest {
  private static final Duration EXPIRY = ofSeconds(30);
  private static final Duration UNTIL_EXPIRED = ofMinutes(2);

  /** Hosts 1 to 5 are always seeds, so tests that must heal without a seed leave them idle. */
  private static MemberCluster.Application<Membership> pod(Duration expiry, String... seeds) {
    return host -> {
      Membership member =
          host.membership().seeds(seeds).expireAfter(expiry).leaveOnClose(true).start();
      member.put("http", new byte[1]);
      return member;
    };
  }

  private static void awaitConvergence(Cluster cluster) {
    List<Integer> running = cluster.running();
    cluster.await(
        "INV-MEM-5",
        ofMinutes(3),
        () ->
            running.stream()
                .map(cluster::view)
                .allMatch(view ->
                    List.copyOf(view.keySet()).equals(running)
                        && view.values().stream().allMatch(MemberState.ALIVE::equals)));
  }

  @Test
  void aDeadMemberIsForgottenOnceAndCanRestart() {
    Simulation.members(3)
        .run(cluster -> {
          var pods = cluster.deploy(pod(EXPIRY));
          awaitConvergence(cluster);
          cluster.crash(3);
          cluster.await(
              "failed", UNTIL_EXPIRED, () -> cluster.view(1).get(3) == MemberState.FAILED);
          List<Class<?>> events = new ArrayList<>();
          pods.on(1)
              .listen(event -> {
                if (event.member().name().equals("h3")) {
                  events.add(event.getClass());
                }
              });
          cluster.advance(EXPIRY.minusSeconds(1));
          assertThat(cluster.view(1)).containsKey(3);
          cluster.advance(UNTIL_EXPIRED);
          assertThat(cluster.view(1)).containsOnlyKeys(1, 2);
          assertThat(events)
              .containsExactly(GossipEvent.MemberFailed.class, GossipEvent.MemberForgotten.class);
          cluster.restart(3);
          awaitConvergence(cluster);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void podsThatLiveShorterThanTheExpiryDoNotInheritTheDead(boolean leave) {
    Simulation.members(5)
        .run(cluster -> {
          var application = pod(Duration.ofDays(1));
          Membership old = cluster.deploy(application, 1).on(1);
          for (int host = 2; host <= 5; host++) {
            Membership next = cluster.deploy(application, host).on(host);
            cluster.advance(ofSeconds(20));
            if (leave) {
              old.close();
            } else {
              cluster.crash(host - 1);
            }
            cluster.advance(UNTIL_EXPIRED);
            assertThat(cluster.view(host))
                .containsOnlyKeys(host - 1, host)
                .containsEntry(host - 1, leave ? MemberState.LEFT : MemberState.FAILED);
            old = next;
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sidesThatExpiredEachOtherMergeWithoutASeed(boolean replaceOneSide) { // INV-MEM-5
    Simulation.members(10)
        .seeds(Tries.of(3))
        .run(cluster -> {
          var pods = cluster.deploy(pod(EXPIRY), 1, 6, 7, 8, 9);
          awaitConvergence(cluster);
          cluster.crash(1);
          cluster.partition(6, 7);
          cluster.advance(UNTIL_EXPIRED);
          assertThat(cluster.view(6)).containsOnlyKeys(6, 7);
          assertThat(cluster.view(8)).containsOnlyKeys(8, 9);
          if (replaceOneSide) {
            cluster.deploy(pod(EXPIRY, "h8"), 10);
            cluster.advance(ofSeconds(20));
            cluster.crash(8, 9);
            cluster.advance(UNTIL_EXPIRED);
          }
          cluster.heal();
          awaitConvergence(cluster);
          cluster.await(
              "records return",
              ofMinutes(2),
              () -> pods.on(6).records("http").size() == cluster.running().size());
        });
  }

  @Test
  void anExpiredSendersEventsArriveOnceWhenItReturns() { // INV-EVT-1
    Simulation.members(3)
        .run(cluster -> {
          var pods = cluster.deploy(pod(EXPIRY));
          awaitConvergence(cluster);
          List<String> received = new ArrayList<>();
          pods.on(1).listenEvents(event -> received.add(event.name()));
          pods.on(3).event("before", new byte[0]);
          cluster.advance(ofSeconds(5));
          cluster.partition(3);
          cluster.advance(UNTIL_EXPIRED);
          assertThat(cluster.view(1)).containsOnlyKeys(1, 2);
          pods.on(3).event("during", new byte[0]);
          cluster.heal();
          cluster.advance(ofMinutes(2));
          assertThat(received).containsExactly("before", "during");
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void peersSupplyTheEventsOfAnExpiredSender(boolean leaves) { // INV-EVT-1
    Simulation.members(3)
        .run(cluster -> {
          var pods = cluster.deploy(pod(EXPIRY));
          awaitConvergence(cluster);
          List<String> received = new ArrayList<>();
          pods.on(1).listenEvents(event -> received.add(event.fromName() + " " + event.name()));
          cluster.partition(1);
          pods.on(3).event("last", new byte[0]);
          cluster.advance(ofSeconds(5));
          if (leaves) {
            pods.on(3).leave();
          }
          cluster.crash(3);
          cluster.advance(UNTIL_EXPIRED);
          assertThat(cluster.view(1)).containsOnlyKeys(1);
          cluster.heal();
          cluster.advance(ofMinutes(2));
          assertThat(received).containsExactly("h3 last");
          assertThat(cluster.view(1)).containsOnlyKeys(1, 2);
        });
  }

  @Test
  @Tag("ci")
  void membersWithAndWithoutExpiryConvergeAfterRandomFaults() { // INV-MEM-5
    Simulation.members(10)
        .seeds(10)
        .run(cluster -> {
          cluster.deploy(pod(ofSeconds(1)), 1, 6, 7, 8, 9);
          cluster.deploy(host -> host.membership().start(), 10);
          awaitConvergence(cluster);
          cluster.randomFaults(ofMinutes(2));
          cluster.advance(ofMinutes(2));
          cluster.heal();
          awaitConvergence(cluster);
        });
  }
}
