package io.weft.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SandboxTest {
  private final Sandbox sandbox = new Sandbox("weft-chaos-7-", "198.18.0.0/16");

  @Test
  void itsSubnetsNeverLeaveItsRange() {
    assertThat(IntStream.of(0, 1, 255, 256).mapToObj(sandbox::subnet))
        .containsExactly("198.18.0.0/24", "198.18.1.0/24", "198.18.255.0/24", "198.18.0.0/24");
    assertThat(IntStream.of(1, 255, 257).mapToObj(Sandbox.ALL::subnet))
        .containsExactly("172.16.16.0/20", "172.31.240.0/20", "172.16.16.0/20");
  }

  @Test
  void itOwnsNoNetworkOfAnotherRun() {
    assertThat(sandbox.owns(sandbox.name("a"))).isTrue();
    assertThat(sandbox.owns("weft-chaos-71-a")).isFalse();
  }
}
