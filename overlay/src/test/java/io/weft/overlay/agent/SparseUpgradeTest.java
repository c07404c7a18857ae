package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.config.TopologyConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SparseUpgradeTest {
  @Test
  void theLevelRisesAlthoughTheLeaderNeedsNoLinkToMostHosts(@TempDir Path directory) {
    HostWorld world = new HostWorld(1, directory);
    try {
      world.topology = new TopologyConfig(2, 10_000);
      world.featureLevel = 2;
      world.grown(7);
      for (SimHost host : world.live()) {
        world.run(host.number == 7 ? 90_000 : 5_000);
        assertThat(host.registry().featureLevel()).isEqualTo(2);
        host.crash();
        host.featureLevel = 3;
        host.restart();
      }
      world.until(
          "the level is raised",
          () -> world.live().stream().allMatch(host -> host.registry().featureLevel() == 3));
    } finally {
      world.close();
    }
  }
}
