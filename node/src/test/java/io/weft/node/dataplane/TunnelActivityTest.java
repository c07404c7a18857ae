package io.weft.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TunnelActivityTest {
  private static long reports(long... frames) {
    TunnelActivity activity = new TunnelActivity();
    return Arrays.stream(frames)
        .mapToObj(count -> activity.sample(Map.of(InetAddress.getLoopbackAddress(), count)))
        .mapToLong(Set::size)
        .sum();
  }

  @Test
  void aSingleFrameCounts() {
    assertThat(reports(7, 7, 8, 8, 8)).isOne();
  }

  @Test
  void probesThatAreLostOrCountedLateDoNot() {
    assertThat(reports(7, 8, 7, 7, 6, 7, 7, 6, 6, 5, 5)).isZero();
  }
}
