package io.weft.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrafficTotalTest {
  private static final InetAddress A = InetAddress.ofLiteral("192.0.2.1");
  private static final InetAddress B = InetAddress.ofLiteral("192.0.2.2");

  @Test
  void neitherFallsNorJumpsWhenTunnelsCloseAndReopen() {
    TrafficTotal total = new TrafficTotal();
    assertThat(total.update(Map.of(A, 10L, B, 500L), Set.of(B))).isEqualTo(10);
    assertThat(total.update(Map.of(A, 12L, B, 500L), Set.of())).isEqualTo(12);
    assertThat(total.update(Map.of(A, 3L), Set.of())).isEqualTo(15);
    assertThat(total.update(Map.of(), Set.of())).isEqualTo(15);
    assertThat(total.update(Map.of(A, 4L), Set.of())).isEqualTo(19);
  }
}
