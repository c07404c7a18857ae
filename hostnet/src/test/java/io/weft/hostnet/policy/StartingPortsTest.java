package io.weft.hostnet.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.desired.DesiredPolicy;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StartingPortsTest {
  @Test
  void onlyANewPortOfDockersBridgeNeedsALaterPass() {
    var sets = new PublishedSets();
    sets.elements(DesiredPolicy.NONE, ports(Map.of("a", "veth1")));
    assertThat(sets.isWaiting()).isFalse();

    sets.elements(DesiredPolicy.NONE, ports(Map.of("a", "veth1", "b", "veth2")));
    assertThat(sets.isWaiting()).isTrue();

    sets.elements(DesiredPolicy.NONE, ports(Map.of("a", "veth1")));
    assertThat(sets.isWaiting()).isFalse();
  }

  private static DockerGateways.Ports ports(Map<String, String> byWeftPort) {
    return new DockerGateways.Ports(byWeftPort, Set.of(), Set.of());
  }
}
