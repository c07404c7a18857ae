package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.Accusation;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import io.weft.testing.Tries;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mass failure spreads in batches of accusations. */
class AccusationBatchTest {
  private static final int MEMBERS = 100;
  private static final int SURVIVORS = 40;

  private static Cluster converged(long seed, int members) {
    Cluster cluster = new Cluster(seed);
    cluster.withLinks = false;
    cluster.network.delay(0, 1);
    IntStream.rangeClosed(1, members).forEach(n -> cluster.node(n, 1, Cluster.address(n)));
    List<Known> all = cluster.nodes.stream().map(node -> node.core.known()).toList();
    cluster.nodes.forEach(node -> node.core.assume(all));
    cluster.seconds(2);
    return cluster;
  }

  private static void assertAllKnowOfACrashWithin(Cluster cluster, double seconds) {
    cluster.nodes.subList(SURVIVORS, MEMBERS).forEach(Cluster.Node::kill);
    cluster.seconds(seconds);
    for (Cluster.Node node : cluster.nodes.subList(0, SURVIVORS)) {
      assertThat(IntStream.rangeClosed(1, MEMBERS))
          .as("the members that %d has declared failed", node.number)
          .allMatch(n -> node.saw(GossipEvent.MemberFailed.class, n) == (n > SURVIVORS));
    }
  }

  private static void sendBatch(Cluster cluster, int sender, int to, int suspect, int... accusers) {
    List<Integer> prefixes =
        IntStream.of(accusers).mapToObj(n -> Accusation.shortPrefix(Cluster.id(n))).toList();
    List<Accusation> batch = List.of(new Accusation(Cluster.id(suspect).prefix(), 1, 0, prefixes));
    Hearsay.hear(
        cluster,
        sender,
        to,
        new Envelope(null, new Body.News(), List.of(), List.of(), List.of(), batch));
  }

  static LongStream seeds() {
    return Tries.seeds(2);
  }

  /** A member that misses one confirmation takes more than 13 s. */
  @ParameterizedTest
  @MethodSource("seeds")
  void noMemberWaitsForTheLongTimeout(long seed) {
    assertAllKnowOfACrashWithin(converged(seed, MEMBERS), 10);
  }

  @Test
  void membersThatIgnoreBatchesLearnOfEveryFailure() {
    Cluster cluster = converged(1, MEMBERS);
    GossipCodec codec = new GossipCodec();
    cluster.inTransit =
        (from, to, payload) -> {
          Envelope e = Hearsay.read(payload);
          return from % 2 == 0 && to % 2 == 0
              ? payload
              : codec.encode(
                  new Envelope(e.sender(), e.body(), e.members(), e.deltas(), e.users()));
        };
    assertAllKnowOfACrashWithin(cluster, 30);
  }

  @Test
  void aFewFailuresAreNotBatched() {
    Cluster cluster = converged(1, 30);
    List<Envelope> batches = Hearsay.record(cluster, e -> !e.accusations().isEmpty());
    cluster.nodes.subList(0, AccusationQueue.MAX_UNBATCHED).forEach(Cluster.Node::kill);
    cluster.seconds(30);
    assertThat(cluster.get(30).stateOf(1)).isEqualTo(MemberState.FAILED);
    assertThat(batches).isEmpty();
  }

  @Test
  void aLiveSuspectRefutesAndALateAccuserIsSentTheRefutation() {
    Cluster cluster = converged(1, 8);
    sendBatch(cluster, 2, 1, 8, 2, 3, 4);
    assertThat(cluster.get(1).stateOf(8)).isEqualTo(MemberState.SUSPECT);
    cluster.seconds(30);
    assertThat(cluster.nodes).noneMatch(node -> node.saw(GossipEvent.MemberFailed.class, 8));

    List<Envelope> sent = Hearsay.record(cluster, e -> true);
    sendBatch(cluster, 2, 1, 8, 2, 3, 4);
    assertThat(cluster.get(1).stateOf(8)).isEqualTo(MemberState.ALIVE);
    assertThat(sent)
        .flatMap(Envelope::members)
        .containsExactly(Hearsay.item(8, MemberState.ALIVE, 1, 1));
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 2, 8, 99})
  void onlyDistinctMembersOtherThanTheSuspectCorroborate(int second) {
    Cluster cluster = converged(1, 8);
    cluster.isolate(1);
    sendBatch(cluster, 2, 1, 8, 2, second); // its own probe supplies one more
    cluster.seconds(2.6);
    assertThat(cluster.get(1).stateOf(8))
        .isEqualTo(second == 4 ? MemberState.FAILED : MemberState.SUSPECT);
  }

  @Test
  void aPrefixThatTwoMembersShareAccusesNeither() {
    Cluster cluster = converged(1, 8);
    byte[] bytes = Cluster.id(8).bytes();
    bytes[NodeId.BYTES - 1] = 1;
    var twin =
        new MemberItem(
            NodeId.ofBytes(bytes), "twin", Cluster.address(9), MemberState.ALIVE, 0, 1, null);
    Hearsay.says(cluster, 2, 1, new Body.News(), twin);
    sendBatch(cluster, 2, 1, 8, 2, 3, 4);
    assertThat(cluster.get(1).core.members())
        .hasSize(9)
        .allMatch(member -> member.state() == MemberState.ALIVE);
  }
}
