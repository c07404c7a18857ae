package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Decoded;
import io.weft.gossip.wire.GossipCodec;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster whose members all joined through member 1 is split in half. */
class HealTest {
  private static final int HALF = 24;

  private final Cluster cluster = new Cluster(1);

  @BeforeEach
  void split() {
    cluster.withLinks = false;
    cluster.start(2 * HALF).seconds(20);
    assertThat(cluster.converged()).isTrue();
    for (int one = 1; one <= HALF; one++) {
      for (int other = HALF + 1; other <= 2 * HALF; other++) {
        cluster.network.cut(Cluster.address(one), Cluster.address(other));
      }
    }
    cluster.seconds(40);
    assertThat(cluster.get(2 * HALF).stateOf(1)).isEqualTo(MemberState.FAILED);
  }

  @Test
  void theOtherSidesTableMakesNoSuspects() {
    cluster.nodes.forEach(node -> node.events.clear());
    cluster.network.healAll();
    assertThat(cluster.secondsToConverge(10)).isNotNegative();
    assertThat(cluster.nodes.stream().flatMap(node -> node.events.stream()))
        .noneMatch(GossipEvent.MemberSuspected.class::isInstance);
  }

  @Test
  void onlyAFewMembersPingALostSeed() {
    GossipCodec codec = new GossipCodec();
    AtomicInteger pings = new AtomicInteger();
    cluster.tap =
        payload -> {
          if (codec.decode(payload) instanceof Decoded.Message message
              && message.envelope().body() instanceof Body.Ping ping
              && ping.target() == 0) {
            pings.incrementAndGet();
          }
        };
    int rounds = 10;
    cluster.seconds(rounds * cluster.config.deadProbeMaxMillis() / 1e3);
    assertThat(pings.get()).isBetween(rounds, 2 * Reconnector.SEED_PINGERS * rounds);
  }
}
