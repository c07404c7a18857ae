package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Probe timeouts on a relay, where a late ack gives no RTT sample. */
class ProbeBackoffTest {
  private static Cluster slowPair() {
    Cluster cluster = new Cluster(1);
    cluster.withLinks = false;
    cluster.start(2).seconds(10);
    cluster.relayed = true;
    cluster.network.delay(600, 650);
    cluster.seconds(60);
    cluster.get(1).events.clear();
    return cluster;
  }

  @Test
  void aMemberOnASlowPathStopsBeingSuspected() { // INV-MEM-2
    Cluster cluster = slowPair();
    cluster.seconds(120);
    assertThat(cluster.get(1).saw(GossipEvent.MemberSuspected.class, 2)).isFalse();
    assertThat(cluster.converged()).isTrue();
  }

  @Test
  void detectionIsFastAgainOnceThePathIs() {
    Cluster cluster = slowPair();
    cluster.network.delay(1, 2);
    cluster.seconds(30);
    cluster.get(1).events.clear();
    cluster.get(2).kill();
    cluster.seconds(2.1);
    assertThat(cluster.get(1).saw(GossipEvent.MemberSuspected.class, 2)).isTrue();
  }
}
