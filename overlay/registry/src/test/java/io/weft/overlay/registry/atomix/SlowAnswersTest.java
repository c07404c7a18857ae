package io.weft.overlay.registry.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Voters that all respond, but late, must still elect a leader and commit. */
@Tag("slow")
class SlowAnswersTest {
  private final VirtualCluster cluster = new VirtualCluster(7);

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"3, 300", "5, 300", "3, 700", "5, 700"})
  void votersThatAreAllSlowKeepALeaderAndCommit(int voters, int eachWayMillis) {
    cluster.grown(voters).delay(eachWayMillis);
    cluster.world.run(60_000);

    Node leader = cluster.leader();
    long term = leader.engine.status().term();
    cluster.world.run(60_000);

    assertThat(leader.engine.status().term()).isEqualTo(term);
    assertThat(cluster.submit(leader, "slowly")).isEqualTo("at 0");
    cluster.converge();
  }

  /** A prompt response must not reset a timeout that earlier late responses have lengthened. */
  @ParameterizedTest
  @CsvSource({"20, 1500", "35, 1500", "50, 1200"})
  void aBareMajorityThatIsSlowNowAndThenCommitsMostOfTheTime(int percent, int mostMillis) {
    cluster.grown(5).holdUp(percent, mostMillis);
    cluster.kill(1);
    cluster.kill(2);

    List<CompletableFuture<byte[]>> asked = new ArrayList<>();
    for (int second = 0; second < 120; second++) {
      asked.add(cluster.get(3 + second % 3).engine.submit(new byte[] {'a'}));
      cluster.world.run(1_000);
    }

    assertThat(asked).filteredOn(one -> one.state() == Future.State.SUCCESS).hasSizeGreaterThan(70);
  }

  /** Timeouts must adapt quickly, even to round trips of more than four seconds. */
  @ParameterizedTest
  @CsvSource({"1, 2500", "2, 2500", "3, 2500", "1, 3500", "2, 3500"})
  void votersThatTurnVerySlowCommitAgainWithinTheChaosSuitesMinute(long seed, int eachWayMillis) {
    VirtualCluster starved = new VirtualCluster(seed).grown(5);
    starved.delay(eachWayMillis);
    starved.world.run(10_000); // what was under way has ended
    Node asker = starved.get(3);
    int before = asker.committed.size();

    for (int second = 10; second < 60 && asker.committed.size() == before; second++) {
      var _ = asker.engine.submit(new byte[] {'a'});
      starved.world.run(1_000);
    }

    assertThat(asker.committed).hasSizeGreaterThan(before);
    starved.close();
  }

  /** A rejoining voter must wait for responses that take more than two seconds. */
  @ParameterizedTest
  @ValueSource(ints = {1_200, 1_500})
  void aVoterWithADamagedLogIsTakenOutAndInAgainBySlowVoters(int eachWayMillis) throws IOException {
    cluster.grown(5).delay(eachWayMillis);
    cluster.kill(3);
    cluster.disk(3).flip("state", 1, 1);
    cluster.world.run(90_000);
    Node back = cluster.add(3);

    var joined = back.engine.join(Stream.of(1, 2, 4, 5).map(Node::idOf).toList());
    cluster.world.run(60_000);

    assertThat(joined).isCompleted();
    assertThat(cluster.leader().engine.status().voterIds()).hasSize(5);
  }

  /** The first reaches only the second, whose polls alone can bring a majority, and slowly. */
  @Test
  void nobodyGivesWayForEverToOneThatCannotWin() {
    cluster.grown(5).converge();
    cluster.kill(1);
    cluster.world.run(10_000);
    cluster.restart(1);
    cluster.converge();
    assertThat(cluster.get(1).leads()).isFalse();
    cluster.submit(cluster.leader(), "all logs are equal");
    cluster.converge();
    cluster.kill(cluster.numberOf(cluster.leader()));
    List<Integer> left = List.copyOf(cluster.nodes.keySet());
    cluster.cut(1, left.get(2));
    cluster.cut(1, left.get(3));
    cluster.cut(left.get(2), left.get(3));
    cluster.spare(1);
    cluster.delay(3_800);

    assertThat(cluster.world.runUntil(cluster.get(left.get(1))::leads, 90_000)).isTrue();
  }

  @Test
  void aRemovalThatWasAnsweredLateIsNotAskedForAgain() {
    Node leader = cluster.grown(5).leader();
    List<Node> others = cluster.nodes.values().stream().filter(node -> node != leader).toList();
    int gone = cluster.numberOf(others.getFirst());
    for (int eachWayMillis = 200; eachWayMillis <= 1_200; eachWayMillis += 100) {
      cluster.delay(eachWayMillis);
      cluster.world.run(20_000);
    }
    cluster.kill(gone);
    cluster.await(others.getLast().engine.remove(Node.idOf(gone)));
    cluster.world.run(5_000); // what was asked before has arrived
    int before = cluster.wishesToLeave.size();

    cluster.world.run(20_000);

    assertThat(cluster.wishesToLeave).isNotEmpty().hasSize(before);
  }

  /** Its followers have learnt from its heartbeats, and would wait for many seconds. */
  @Test
  void aSlowLeaderWhoseLinksEndIsReplacedAtOnce() {
    Node leader = cluster.grown(3).leader();
    long term = leader.engine.status().term();
    for (int eachWayMillis = 200; eachWayMillis <= 1_500; eachWayMillis += 100) {
      cluster.delay(eachWayMillis);
      cluster.world.run(20_000);
    }
    assertThat(leader.engine.status().term()).as("nobody has given it up").isEqualTo(term);

    cluster.kill(cluster.numberOf(leader));
    cluster.world.run(1_600); // its last words arrive
    cluster.delay(0);
    cluster.nodes.values().forEach(node -> node.engine.peerDown(leader.id));

    assertThat(
            cluster.world.runUntil(
                () -> VirtualCluster.leaderNow(cluster.nodes.values()) != null, 5_000))
        .isTrue();
  }

  /** All polls of the cut are answered at its end, late: all stand at once, and split the vote. */
  @ParameterizedTest
  @CsvSource({"3, 4000", "3, 7000", "4, 4000", "4, 7000", "5, 4000", "5, 7000", "5, 12000"})
  void theLateAnswersAtTheEndOfACutSlowNoElection(int voters, int cutMillis) {
    for (int seed = 1; seed <= 10; seed++) {
      VirtualCluster cut = new VirtualCluster(seed).grown(voters);
      cut.nodes.keySet().forEach(number -> cut.stall(number, cutMillis));
      cut.world.run(cutMillis + 100);

      assertThat(
              cut.world.runUntil(() -> VirtualCluster.leaderNow(cut.nodes.values()) != null, 5_000))
          .as("a leader with seed %d", seed)
          .isTrue();
      cut.close();
    }
  }

  @Test
  void aLeaderThatWasElectedInSlowTimesStepsDownAsSoonAsEver() {
    cluster.grown(3).delay(2_000);
    cluster.world.run(90_000);
    cluster.delay(0);
    cluster.world.run(60_000);
    Node leader = cluster.leader();

    cluster.isolate(cluster.numberOf(leader));

    assertThat(cluster.world.runUntil(() -> !leader.leads(), 4_000)).isTrue();
  }

  @Test
  void onceTheyAreQuickAgainALeaderIsReplacedAsSoonAsEver() {
    cluster.grown(3).delay(1_100);
    cluster.world.run(60_000);
    cluster.delay(0);
    cluster.world.run(120_000);

    cluster.kill(cluster.numberOf(cluster.leader()));

    assertThat(
            cluster.world.runUntil(
                () -> VirtualCluster.leaderNow(cluster.nodes.values()) != null, 3_000))
        .isTrue();
  }
}
