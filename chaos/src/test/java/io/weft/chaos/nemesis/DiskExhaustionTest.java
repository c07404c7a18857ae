package io.weft.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.FileSizeLimit;
import io.weft.chaos.cluster.LiveCluster;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class DiskExhaustionTest {
  /** One host whose limit prlimit(1) does not set; its agent ends at just that moment, or not. */
  private static LiveCluster withoutPrlimit(boolean ends) {
    AtomicBoolean ended = new AtomicBoolean();
    return (LiveCluster)
        Proxy.newProxyInstance(
            LiveCluster.class.getClassLoader(),
            new Class<?>[] {LiveCluster.class},
            (_, method, _) -> {
              if (method.getName().equals("fillDisk")) {
                ended.set(ends);
                new FileSizeLimit("1", List.of("false")).set(false);
              }
              return ended.get() ? List.of() : List.of("a");
            });
  }

  @Test
  void aLimitThatStaysIsTheRunsErrorAndNoViolation() {
    assertThatThrownBy(() -> DiskExhaustion.LIMIT.set(withoutPrlimit(false), "a", false))
        .isInstanceOf(ClusterException.class)
        .hasMessageContaining("the free space of a");
  }

  @Test
  void anAgentThatHasJustEndedHasNoLimitToLift() {
    assertThatCode(() -> DiskExhaustion.LIMIT.set(withoutPrlimit(true), "a", false))
        .doesNotThrowAnyException();
  }
}
