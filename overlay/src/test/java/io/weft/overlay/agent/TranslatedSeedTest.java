package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.link.PeerLink;
import io.weft.overlay.agent.control.KnownPeer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cloud host often advertises its private address, and is reached at a public one. */
final class TranslatedSeedTest {
  @Test
  void aPeerIsRedialledAndRememberedWhereItAnsweredAsASeed(@TempDir Path directory) {
    HostWorld world = new HostWorld(1, directory).grown(2);
    PeerAddress outside = PeerAddress.parse("198.51.100.1:7940");
    SimHost client = world.get(2);
    client.crash();
    client.hidden = true;
    client.peers.add(new KnownPeer(outside, null));
    world.get(1).hidden = true;
    world.get(1).nat = outside;
    client.start();
    world.run(10_000);
    world.network.breakLinks(1, 2);
    world.run(30_000);

    assertThat(client.core().links()).singleElement().matches(PeerLink::up);
    assertThat(client.peers).contains(new KnownPeer(outside, world.get(1).id));
    assertThat(client.events).noneMatch(event -> event.type().equals("member-failed"));
    assertThat(client.core().watchedPeers().getFirst().path().describe())
        .isEqualTo("direct to 198.51.100.1:7942");
    world.close();
  }
}
