package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BulkSyncTest {
  @Test
  void aJoinerFetchesTheOwnersThatOneResponseLeftOutBeforeTheNextExchange() {
    Cluster cluster = new Cluster(1).start(8);
    for (int node = 1; node <= 8; node++) {
      for (int i = 0; i < SignatureVerifier.BURST / 2; i++) {
        cluster.get(node).put("key-" + i, "value");
      }
    }
    cluster.seconds(60);

    cluster.node(9, 1, Cluster.address(9)).join(Cluster.address(1));
    cluster.seconds(3);

    assertThat(cluster.converged()).isTrue();
  }
}
