package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.replication.UpgradeBlockers;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.registry.state.FeatureLevel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
final class SparseUpgradeTest {
  @Test
  void theLevelRisesAlthoughTheLeaderNeedsNoLinkToMostHosts(@TempDir Path directory) {
    HostWorld world = new HostWorld(1, directory);
    try {
      world.topology = new TopologyConfig(2, 10_000);
      world.featureLevel = FeatureLevel.OLDEST;
      world.grown(7);
      for (SimHost host : world.live()) {
        world.run(host.number == 7 ? 90_000 : 5_000);
        assertThat(host.registry().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
        if (host.number == 7) {
          assertThat(reports(world))
              .allMatch(report -> report.unreachable().isEmpty())
              .anyMatch(report -> !report.unlinked().isEmpty());
          assertThat(world.leader().core().upgradeBlockers(FeatureLevel.SUPPORTED).outdated())
              .containsExactly("host-7");
        }
        host.crash();
        if (host.number == 7) {
          world.run(30_000);
          assertThat(reports(world))
              .extracting(UpgradeBlockers::unreachable)
              .containsOnly(List.of("host-7"));
        }
        host.featureLevel = FeatureLevel.SUPPORTED;
        host.restart();
      }
      world.until(
          "the level is raised",
          () ->
              world.live().stream()
                  .allMatch(host -> host.registry().featureLevel() == FeatureLevel.SUPPORTED));
    } finally {
      world.close();
    }
  }

  private static List<UpgradeBlockers> reports(HostWorld world) {
    return world.live().stream()
        .map(host -> host.core().upgradeBlockers(FeatureLevel.SUPPORTED))
        .toList();
  }
}
