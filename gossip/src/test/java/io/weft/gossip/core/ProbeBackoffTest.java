package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Probe timeouts on a relay or a link, where a late ack gives no RTT sample. */
class ProbeBackoffTest {
  enum Path {
    RELAY,
    LINK
  }

  private static Cluster slowPair(Path path) {
    Cluster cluster = new Cluster(1);
    cluster.withLinks = path == Path.LINK;
    cluster.start(2).seconds(10);
    switch (path) {
      case RELAY -> cluster.relayed = true;
      case LINK -> cluster.withoutUdp.add(2);
    }
    cluster.network.delay(600, 650);
    cluster.seconds(60);
    cluster.get(1).events.clear();
    return cluster;
  }

  @ParameterizedTest
  @EnumSource
  void aMemberOnASlowPathStopsBeingSuspected(Path path) { // INV-MEM-2
    Cluster cluster = slowPair(path);
    cluster.seconds(120);
    assertThat(cluster.get(1).saw(GossipEvent.MemberSuspected.class, 2)).isFalse();
    assertThat(cluster.converged()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void detectionIsFastAgainOnceThePathIs(Path path) {
    Cluster cluster = slowPair(path);
    cluster.network.delay(1, 2);
    cluster.seconds(30);
    cluster.get(1).events.clear();
    cluster.get(2).kill();
    cluster.seconds(2.1);
    assertThat(cluster.get(1).saw(GossipEvent.MemberSuspected.class, 2)).isTrue();
  }
}
