package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExitDetectionTest {
  private static Cluster settled(int size) {
    Cluster cluster = new Cluster(size).start(size);
    cluster.seconds(20);
    return cluster;
  }

  private static void resetAndRefuse(Cluster.Node observer, int peer) {
    observer.input(new GossipInput.LinkDown(Cluster.id(peer), "reset"));
    observer.input(new GossipInput.LinkRefused(Cluster.id(peer)));
  }

  private static void assertNoExitReported(Cluster cluster) {
    assertThat(cluster.nodes.stream().flatMap(node -> node.events.stream()))
        .noneMatch(event -> event.cause().contains("port is closed"));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 8})
  void everyMemberKnowsOfAKilledProcessWithinOneAndAHalfIntervals(int size) {
    Cluster cluster = settled(size);
    cluster.get(size).kill();
    cluster.seconds(1.5);

    for (int observer = 1; observer < size; observer++) {
      assertThat(cluster.get(observer).stateOf(size)).isEqualTo(MemberState.FAILED);
      assertThat(cluster.get(observer).events.getLast().cause()).isEqualTo(Member.EXITED_CAUSE);
    }
  }

  @Test
  void poorLocalHealthDoesNotDelayIt() {
    Cluster cluster = settled(8);
    cluster.isolate(1);
    cluster.seconds(2.9);
    cluster.network.healAll();
    cluster.seconds(1);
    cluster.get(8).kill();
    cluster.seconds(1.5);

    assertThat(cluster.get(1).stateOf(8)).isEqualTo(MemberState.FAILED);
  }

  @Test
  void aProcessThatRestartsAtOnceNeverFails() {
    Cluster cluster = settled(8);
    cluster.get(8).kill();
    cluster.seconds(0.9);
    cluster.node(8, 2, Cluster.address(8)).join(Cluster.address(1));
    cluster.seconds(10);

    assertThat(cluster.nodes).noneMatch(node -> node.saw(GossipEvent.MemberFailed.class, 8));
  }

  @Test
  void aFirewallThatRejectsOnePathRaisesNoSuspicion() {
    Cluster cluster = settled(8);
    cluster.network.cut(Cluster.address(1), Cluster.address(8));
    resetAndRefuse(cluster.get(1), 8);
    cluster.seconds(10);

    assertThat(cluster.nodes).noneMatch(node -> node.saw(GossipEvent.MemberSuspected.class, 8));
  }

  @Test
  void aMemberWhoseOwnFirewallRejectsEverythingReportsNoExit() {
    Cluster cluster = settled(8);
    cluster.isolate(1);
    resetAndRefuse(cluster.get(1), 8);
    cluster.seconds(10);

    assertNoExitReported(cluster);
  }

  @Test
  void aSilentMemberNeedsBothALostLinkAndARefusal() {
    Cluster cluster = settled(8);
    cluster.isolate(8);
    cluster.get(1).input(new GossipInput.LinkDown(Cluster.id(8), "keepalive timed out"));
    cluster.get(2).input(new GossipInput.LinkRefused(Cluster.id(8)));
    cluster.seconds(3);

    assertThat(cluster.noneHolds(8, MemberState.FAILED)).isTrue();
    assertNoExitReported(cluster);
  }
}
