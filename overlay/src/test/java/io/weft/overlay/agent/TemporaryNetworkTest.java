package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.endpoints.TemporaryNetworkController;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.networks.TemporaryNetwork;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TemporaryNetworkTest {
  private HostWorld world;
  private String name;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(1, directory).grown(3);
    world.until("three voters", () -> world.voters().size() == 3);
    name = TemporaryNetwork.name(world.get(1).core().self().id(), 7);
    world.get(1).put(new TemporaryNetworkController.Hold(name));
    world.submit(1, NetworkCommands.CreateNetwork.named(name));
    world.submit(1, NetworkCommands.CreateNetwork.named("weft-verify-mine"));
    world.attached(1, name);
    world.run(20_000);
    assertThat(world.live()).allMatch(this::inUse);
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void aCreationThatCommitsAfterTheReleaseIsUndone() {
    world.get(1).put(new TemporaryNetworkController.Release(name));
    assertRemoved();
    world.submit(1, NetworkCommands.CreateNetwork.named(name));
    assertRemoved();
  }

  @Test
  void aRestartedCreatorRemovesItAndItsEndpoints() {
    world.get(1).restart();
    assertRemoved();
    assertThat(world.get(1).core().allocations()).isEmpty();
    assertThat(world.get(1).interfaces).isEmpty();
  }

  @Test
  void itSurvivesAnotherHostsRestart() {
    world.get(2).restart();
    world.run(20_000);
    assertThat(world.live()).allMatch(this::inUse);
  }

  @Test
  void withoutItsCreatorItIsUnusedAtOnceAndRemovedByTheNextLeader() {
    world.get(1).crash();
    world.get(2).crash();
    world.until("it is unused", () -> !inUse(world.get(3)));
    assertThat(world.get(3).core().registry().network(name)).isPresent();
    world.get(2).start();
    assertRemoved();
  }

  private boolean inUse(SimHost host) {
    return host.core().controller(TemporaryNetworkController.class).inUse(name);
  }

  private void assertRemoved() {
    world.until(
        "it is removed",
        () -> world.live().stream().allMatch(h -> h.core().registry().network(name).isEmpty()));
    for (SimHost host : world.live()) {
      assertThat(inUse(host)).isFalse();
      assertThat(host.core().registry().networks())
          .map(Network::name)
          .containsExactly("weft-verify-mine");
      assertThat(host.core().registry().leases()).isEmpty();
    }
  }
}
