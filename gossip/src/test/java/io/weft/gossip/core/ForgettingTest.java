package io.weft.gossip.core;

import static io.weft.gossip.core.Hearsay.asHeld;
import static io.weft.gossip.core.Hearsay.item;
import static io.weft.gossip.core.Hearsay.record;
import static io.weft.gossip.core.Hearsay.says;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Decoded;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Members and tombstones take bounded room, and nobody who lives is shut out by that. */
class ForgettingTest {
  private final Cluster cluster = new Cluster(7);

  @Test
  void forgottenMemberWithItsClockSetBackRejoinsInANewGeneration() { // INV-MEM-5
    cluster.config = GossipConfig.defaults().withRetention(30_000, 20_000);
    cluster.start(2).node(3, 1_000, Cluster.address(3)).join(Cluster.address(1));
    cluster.seconds(5);
    cluster.get(3).input(new GossipInput.Leave());
    cluster.seconds(3);
    cluster.get(3).kill();
    cluster.seconds(60);
    assertThat(cluster.get(1).stateOf(3)).isNull();

    cluster.node(3, 5, Cluster.address(3)).join(Cluster.address(1));

    assertThat(cluster.secondsToConverge(5)).isPositive();
    assertThat(cluster.get(3).core.self().generation()).isEqualTo(1_001);
  }

  @Test
  void membersStaySortedThroughJoinsAndExpiry() {
    cluster.start(5).seconds(5);
    GossipCore core = cluster.get(3).core;
    core.expireAfterNanos(1);
    assertThat(core.members()).hasSize(5);
    cluster.get(2).kill();
    cluster.node(9, 1, Cluster.address(9)).join(Cluster.address(1));
    cluster.seconds(5);
    cluster.node(7, 1, Cluster.address(7)).join(Cluster.address(1));
    cluster.seconds(60);

    List<Member> all = core.members();
    assertThat(all).extracting(Member::id).hasSize(6).isSorted();
    for (int i = 0; i < all.size(); i++) {
      List<Member> ring = new ArrayList<>(all);
      Collections.rotate(ring, -1 - i);
      ring.remove(core.self());
      assertThat(core.membersAfter(all.get(i).id())).containsExactlyElementsOf(ring);
    }
  }

  @Test
  void fullTableEvictsTheLongestDepartedMember() {
    cluster.withLinks = false;
    cluster.start(3).seconds(5);
    MemberItem stale = asHeld(cluster, 1, 3);
    cluster.get(3).kill();
    cluster.seconds(30);
    says(
        cluster,
        2,
        1,
        new Body.News(),
        IntStream.range(1, Members.MAX_MEMBERS)
            .mapToObj(ForgettingTest::failed)
            .toArray(MemberItem[]::new));
    assertThat(cluster.get(1).core.malformed()).containsEntry(Decoded.Cause.NO_ROOM, 1L);

    says(cluster, 2, 1, new Body.News(), item(4, MemberState.ALIVE, 0, 1), stale);

    assertThat(cluster.get(1).stateOf(4)).isEqualTo(MemberState.ALIVE);
    assertThat(cluster.get(1).stateOf(3)).isNull();
    assertThat(cluster.get(1).core.members()).hasSize(Members.MAX_MEMBERS + 1);
  }

  private static MemberItem failed(int n) {
    NodeId id = NodeId.ofBytes(ByteBuffer.allocate(NodeId.BYTES).putLong(n).array());
    return new MemberItem(id, "pod-" + n, Cluster.address(99), MemberState.FAILED, 0, 1, null);
  }

  @Test
  void tombstoneIsGossipedWithItsAge() {
    cluster.withLinks = false;
    cluster.start(1);
    cluster.get(1).put("goes", "x");
    cluster.get(1).input(new GossipInput.RemoveRecord("goes"));
    cluster.seconds(100);
    cluster.node(2, 1, Cluster.address(2)).join(Cluster.address(1));
    cluster.seconds(100);
    cluster.get(1).kill();
    List<Envelope> told = record(cluster, e -> true);
    cluster.node(3, 1, Cluster.address(3)).join(Cluster.address(2));
    cluster.seconds(2);

    assertThat(told.stream().flatMap(e -> e.deltas().stream()).flatMap(d -> d.records().stream()))
        .filteredOn(item -> item.key().equals("goes"))
        .isNotEmpty()
        .allSatisfy(item -> assertThat(item.ageSeconds()).isBetween(198, 202));
  }

  @Test
  void twoThatHaveDeclaredEachOtherGoneAndForgottenItFindTogetherByASeed() { // INV-MEM-5
    cluster.config = GossipConfig.defaults().withRetention(30_000, 20_000);
    cluster.start(2).seconds(5);
    cluster.isolate(2);
    cluster.seconds(30);
    cluster.get(1).input(new GossipInput.ForceLeave(Cluster.id(2)));
    cluster.get(2).input(new GossipInput.ForceLeave(Cluster.id(1)));
    cluster.seconds(60);
    assertThat(cluster.nodes).allMatch(node -> node.core.members().size() == 1);

    cluster.network.healAll();

    assertThat(cluster.secondsToConverge(30)).isPositive();
  }
}
