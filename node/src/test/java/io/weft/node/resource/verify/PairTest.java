package io.weft.node.resource.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.view.VerifyRequest;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PairTest {
  @Test
  void everyHostSendsToAndReceivesFromItselfAndUpToThreeOthers() {
    List<Host> hosts = new ArrayList<>();
    for (int count = 1; count <= VerifyRequest.MAX_HOSTS; count++) {
      hosts.add(new Host(new NodeId("%064x".formatted(count)), "h" + count, HostState.ACTIVE, 0));
      List<Pair> pairs = Pair.among(hosts);
      assertThat(pairs).doesNotHaveDuplicates();
      for (Host host : hosts) {
        assertThat(pairs).contains(Pair.within(host));
        assertThat(pairs).filteredOn(p -> p.from().equals(host)).hasSize(Math.min(count, 4));
        assertThat(pairs).filteredOn(p -> p.to().equals(host)).hasSize(Math.min(count, 4));
      }
    }
  }
}
