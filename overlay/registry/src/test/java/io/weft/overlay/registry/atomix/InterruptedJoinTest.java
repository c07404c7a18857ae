package io.weft.overlay.registry.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster of one that takes in a second voter, cut off from it at any moment of that. */
class InterruptedJoinTest {
  private static final int MESSAGES_OF_A_JOIN = 28;

  /**
   * INV-MEM-5, INV-RAFT-1: however far the join came, there is a leader again when the link is
   * back, both have what was committed, and the newcomer's join ends well.
   */
  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "false,true", "true,true"})
  void endsWellWhereverItIsCut(boolean firstStartsAnew, boolean newcomerStartsAnew) {
    for (int messages = 0; messages <= MESSAGES_OF_A_JOIN; messages++) {
      VirtualCluster cluster = new VirtualCluster(messages);
      cluster.grown(1);
      cluster.submit(cluster.get(1), "before");
      cluster.cutAllAfter(messages);
      List<NodeId> voters = List.of(Node.idOf(1));
      CompletableFuture<Void> join = cluster.add(2).engine.join(voters);
      cluster.world.run(8_000);
      if (firstStartsAnew) {
        cluster.kill(1);
        cluster.restart(1);
      }
      if (newcomerStartsAnew) {
        cluster.kill(2);
        join = cluster.add(2).engine.restart();
      }
      cluster.heal();
      cluster.await(join);
      assertThat(cluster.submit(cluster.leader(), "after"))
          .as("cut after %d messages", messages)
          .isEqualTo("at 1");
      cluster.converge();
      cluster.close();
    }
  }

  /** The leader may already count the newcomer, and then cannot remove it without its vote. */
  @Test
  void aNewcomerThatGaveUpCanLeaveWhereverItWasCut() {
    for (int messages = 0; messages <= MESSAGES_OF_A_JOIN; messages++) {
      VirtualCluster cluster = new VirtualCluster(messages).grown(1);
      cluster.cutAllAfter(messages);
      List<NodeId> voters = List.of(Node.idOf(1));
      var _ = cluster.add(2).engine.join(voters);
      cluster.world.run(31_000);
      cluster.heal();

      cluster.await(cluster.get(2).engine.leave(voters));

      assertThat(cluster.get(2).engine.hasState()).isFalse();
      assertThat(cluster.submit(cluster.get(1), "alone")).isEqualTo("at 0");
      cluster.close();
    }
  }

  /** The newcomer's log has an uncommitted configuration that names only former voters. */
  @Test
  void aJoinResumesAfterAllVotersWereReplaced() {
    VirtualCluster cluster = new VirtualCluster(1).grown(3);
    Node newcomer = cluster.add(4);
    cluster.isolate(1, 4);
    var _ = newcomer.engine.join(List.of(Node.idOf(1)));
    cluster.world.run(10_000);
    cluster.kill(4);
    cluster.heal();
    cluster.await(cluster.add(5).engine.join(List.of(Node.idOf(2))));
    List<NodeId> current = List.of(Node.idOf(5));
    for (int former = 1; former <= 3; former++) {
      cluster.await(cluster.get(former).engine.leave(current));
    }

    cluster.await(cluster.add(4).engine.join(current));

    assertThat(cluster.submit(cluster.get(4), "joined")).isEqualTo("at 0");
    cluster.close();
  }

  @Test
  void aStoppedVoterThatJoinsResumesFromItsLog() {
    VirtualCluster cluster = new VirtualCluster(1).grown(2);
    cluster.submit(cluster.get(1), "before");
    cluster.kill(2);

    cluster.await(cluster.add(2).engine.join(List.of(Node.idOf(1))));

    assertThat(cluster.submit(cluster.leader(), "after")).isEqualTo("at 1");
    cluster.close();
  }

  /** A leader backs off from a silent joiner, but must retry as soon as the joiner returns. */
  @ParameterizedTest
  @ValueSource(ints = {10, 20, 30, 40})
  @Tag("slow")
  void restartedJoinCompletesWithinSeconds(int secondsAway) {
    for (int messages = 1; messages <= MESSAGES_OF_A_JOIN; messages++) {
      VirtualCluster cluster = new VirtualCluster(messages);
      cluster.grown(2);
      cluster.cutAfter(messages, 3, 1);
      cluster.cutAfter(messages, 3, 2);
      List<NodeId> voters = List.of(Node.idOf(1), Node.idOf(2));
      var _ = cluster.add(3).engine.join(voters);
      cluster.world.run(2_000);
      cluster.kill(3);
      cluster.world.run(secondsAway * 1_000L);
      cluster.heal();
      CompletableFuture<Void> join = cluster.add(3).engine.join(voters);
      assertThat(cluster.world.runUntil(join::isDone, 5_000))
          .as("within 5 virtual seconds, cut after %d messages", messages)
          .isTrue();
      cluster.close();
    }
  }
}
