package io.weft.overlay.registry.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.atomix.VirtualCluster.Wish;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.overlay.registry.atomix.proto.Member;
import io.weft.overlay.registry.atomix.proto.MembershipCall;
import io.weft.overlay.registry.atomix.proto.MembershipReply;
import io.weft.overlay.registry.atomix.proto.Refusal;
import io.weft.overlay.registry.atomix.proto.StoredConfiguration;
import io.weft.raft.store.Forgotten;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several voters are asked to take a member out, and some hear it only when it is in again. */
class LateLeaveRequestTest {
  private static final NodeId FIRST = Node.idOf(1);
  private static final NodeId SECOND = Node.idOf(2);
  private static final NodeId THIRD = Node.idOf(3);

  enum Way {
    LOSES_ITS_LOG,
    LEAVES,
    IS_REMOVED
  }

  private final VirtualCluster cluster = new VirtualCluster(7);

  @BeforeEach
  void theFirstOfThreeLeads() {
    cluster.grown(3).converge();
    assertThat(cluster.leader().id).isEqualTo(FIRST);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Node damagedThird() throws IOException {
    cluster.kill(3);
    cluster.disk(3).flip("state", 1, 1);
    return cluster.add(3);
  }

  private List<NodeId> voters() {
    return cluster.get(1).engine.status().voterIds();
  }

  /** The first voter that it asks is a follower behind a slow link; the next one is quick. */
  @Test
  void delayedLeaveRequestDoesNotRemoveARejoinedVoter() throws IOException {
    cluster.await(cluster.add(4).engine.join(List.of(FIRST)));
    Node back = damagedThird();
    cluster.stall(3, 2, 10_000);
    cluster.await(back.engine.join(List.of(SECOND, Node.idOf(4))));
    cluster.world.run(500);
    assertThat(voters()).contains(THIRD);

    cluster.world.run(20_000);

    assertThat(voters()).contains(THIRD);
  }

  @ParameterizedTest
  @EnumSource
  void noReplayedLeaveRequestRemovesARejoinedVoter(Way way) throws IOException {
    Node third = cluster.get(3);
    switch (way) {
      case LOSES_ITS_LOG -> third = damagedThird();
      case LEAVES -> cluster.await(third.engine.leave(List.of()));
      case IS_REMOVED -> {
        third = damagedThird();
        cluster.await(cluster.get(2).engine.remove(THIRD));
      }
    }
    cluster.await(third.engine.join(List.of(FIRST, SECOND)));
    cluster.converge();
    List<Wish> sent = List.copyOf(cluster.wishesToLeave);
    assertThat(sent).isNotEmpty();

    for (Wish request : sent) {
      cluster.send(request);
      cluster.send(new Wish(3, SECOND, request.frame())); // to be passed on
      cluster.world.run(1_000);
      assertThat(voters()).contains(THIRD);
    }
  }

  /** Its first try is refused, and the refusal names the configuration with the member in it. */
  @Test
  void aRefusalThatComesWhenTheMemberWasOutIsNotFollowedUp() {
    CompletableFuture<Forgotten> out = new CompletableFuture<>();
    List<CompletableFuture<MembershipReply>> tries = new ArrayList<>();
    new RemovalRequest(THIRD, 1, 5, out)
        .send(
            _ -> {
              tries.add(new CompletableFuture<>());
              return tries.getLast();
            },
            () -> {});
    out.complete(new Forgotten(6, 1)); // by another try

    tries
        .getFirst()
        .complete(
            MembershipReply.newBuilder()
                .setRefusal(Refusal.getDefaultInstance())
                .setConfiguration(StoredConfiguration.newBuilder().setIndex(8))
                .build());

    assertThat(tries).hasSize(1);
  }

  @Test
  void aVoterThatNamesEverLaterEntriesIsAskedTwiceInATry() {
    List<Long> named = new ArrayList<>();
    List<String> ends = new ArrayList<>();

    new RemovalRequest(THIRD, 1, 5, new CompletableFuture<>())
        .send(
            call -> {
              named.add(call.getIndex());
              return CompletableFuture.completedFuture(
                  MembershipReply.newBuilder()
                      .setRefusal(Refusal.getDefaultInstance())
                      .setConfiguration(
                          StoredConfiguration.newBuilder()
                              .setIndex(Math.min(call.getIndex() + 1, 99)))
                      .build());
            },
            () -> ends.add("failed"));

    assertThat(named).containsExactly(5L, 6L);
    assertThat(ends).hasSize(1);
  }

  @Test
  void aLeaveRequestWithoutAnIndexIsRefused() {
    cluster.kill(3);
    MembershipCall.Builder request =
        MembershipCall.newBuilder()
            .setChange(MembershipCall.Change.LEAVE)
            .setMember(Member.newBuilder().setId(THIRD.hex()).setType(3));

    cluster.send(
        new Wish(3, SECOND, Frame.newBuilder().setVersion(1).setMembership(request).build()));
    cluster.world.run(1_000);

    assertThat(voters()).containsExactly(FIRST, SECOND, THIRD);
  }
}
