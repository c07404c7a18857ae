package io.weft.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CoreClientTest {
  @Test
  void aTimeoutBlamesTheCpuOnlyIfASlowDiskCannotExplainIt() {
    assertThat(CoreClient.noResponse(1)).doesNotContain("CPU");
    assertThat(CoreClient.noResponse(3)).contains("slow disk").doesNotContain("cpu-starved");
    assertThat(CoreClient.noResponse(4)).contains("cpu-starved").doesNotContain("slow disk");
  }
}
