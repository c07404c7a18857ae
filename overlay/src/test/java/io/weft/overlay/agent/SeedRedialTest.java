package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.link.PeerLink;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host that has no UDP and cannot be dialled depends on its own dials to its seeds. */
final class SeedRedialTest {
  @Test
  void aSeedIsRedialledUntilGossipIntroducesIt(@TempDir Path directory) { // INV-MEM-5
    HostWorld world = new HostWorld(1, directory).grown(2);
    SimHost client = world.get(2);
    client.crash();
    client.hidden = true;
    world.network.datagramLossPercent = 100;
    world.network.filter = (_, _, _, _) -> false;
    world.run(30_000);
    client.start();
    for (int i = 0; i < 2; i++) {
      world.until("the seed answers", () -> client.core().links().stream().anyMatch(PeerLink::up));
      world.network.breakLinks(1, 2);
      world.run(1_000);
      assertThat(client.core().links()).as("no immediate redial").isEmpty();
    }

    client.events.clear();
    world.network.filter = (_, _, _, _) -> true;
    world.run(15_000);
    assertThat(client.events).anyMatch(event -> event.type().equals("member-joined"));
    world.close();
  }
}
