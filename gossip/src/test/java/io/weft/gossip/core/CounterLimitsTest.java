package io.weft.gossip.core;

import static io.weft.gossip.core.Hearsay.asHeld;
import static io.weft.gossip.core.Hearsay.calm;
import static io.weft.gossip.core.Hearsay.hear;
import static io.weft.gossip.core.Hearsay.item;
import static io.weft.gossip.core.Hearsay.says;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Decoded;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.OwnerDigest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counters that somebody drives up. */
class CounterLimitsTest {
  private final Cluster cluster = calm(5);

  @Test
  void aGenerationThatIsDrivenUpStepByStepShutsNobodyOut() { // INV-MEM-2
    for (long step = 1; step <= 6; step++) {
      for (int to = 1; to <= 4; to++) {
        says(
            cluster,
            5,
            to,
            new Body.News(),
            item(3, MemberState.ALIVE, 0, step * CounterLimits.MAX_GENERATION_LEAD));
      }
      cluster.seconds(5);
    }
    cluster.get(3).kill();
    cluster.node(3, 10_000, Cluster.address(3)).join(Cluster.address(1));
    cluster.get(3).put("ep/3", "again");
    cluster.node(6, 1, Cluster.address(6)).join(Cluster.address(2));
    cluster.seconds(30);
    assertThat(cluster.converged()).isTrue();
    assertThat(cluster.get(6).read(3, "ep/3")).isEqualTo("again");
  }

  @Test
  void anIncarnationThatLeapsIsRefusedAndCounted() {
    says(
        cluster,
        5,
        1,
        new Body.News(),
        item(3, MemberState.SUSPECT, CounterLimits.MAX_INCARNATION_STEP + 1, 1));
    assertThat(cluster.get(1).stateOf(3)).isEqualTo(MemberState.ALIVE);
    assertThat(cluster.get(1).core.malformed()).containsEntry(Decoded.Cause.IMPLAUSIBLE, 1L);
  }

  @ParameterizedTest
  @EnumSource(names = {"SUSPECT", "FAILED", "LEFT"})
  void oneThatIsDrivenToTheHighestStepByStepIsOutlived(MemberState state) { // INV-MEM-2
    long step = CounterLimits.MAX_INCARNATION_STEP;
    for (long incarnation = step; incarnation <= MemberItem.MAX_INCARNATION; incarnation += step) {
      for (int to : List.of(1, 2, 4)) {
        says(cluster, 5, to, new Body.News(), item(3, state, incarnation, 1));
      }
    }
    assertThat(asHeld(cluster, 1, 3).incarnation()).isEqualTo(MemberItem.MAX_INCARNATION);
    assertThat(cluster.secondsToConverge(3)).isPositive();
  }

  @Test
  void aVersionThatLeapsIsRefusedAndCounted() {
    claimsToHold(Hearsay.HIGHEST_COUNTER);
    assertThat(cluster.get(1).core.isWhole(Cluster.id(3))).isTrue();
    assertThat(cluster.get(1).core.malformed()).containsEntry(Decoded.Cause.IMPLAUSIBLE, 1L);
  }

  @Test
  void oneThatCouldBeAndNeverComesIsNotWaitedForWithoutEnd() {
    claimsToHold(1_000);
    cluster.seconds(30);
    assertThat(cluster.get(1).core.isWhole(Cluster.id(3))).isFalse();
    cluster.seconds(60);
    assertThat(cluster.get(1).core.isWhole(Cluster.id(3))).isTrue();
  }

  private void claimsToHold(long head) {
    Body digest =
        new Body.Digest(
            List.of(new OwnerDigest(Cluster.id(3), 1, head, 0, 7)), false, Body.Digest.ALL);
    hear(cluster, 5, 1, new Envelope(asHeld(cluster, 1, 5), digest, List.of(), List.of()));
  }
}
