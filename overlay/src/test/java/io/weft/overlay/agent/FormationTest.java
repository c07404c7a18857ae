package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.networks.NetworkCommands;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster that has deferred its full mesh. */
@Tag("ci")
final class FormationTest {
  private static final int HOSTS = 10;

  private HostWorld world;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(1, directory).grown(HOSTS);
    world.run(2_000);
    assertThat(tunnels(world.get(HOSTS))).isZero();
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void theFullMeshOpensWhenHostsStopJoining() {
    world.run(65_000);
    assertThat(world.live()).allMatch(host -> tunnels(host) == HOSTS - 1);
  }

  @Test
  void pastStarvationDoesNotDelayTheFullMesh() {
    world.live().forEach(host -> host.put(new HostInput.CpuUsage(0, 2_000_000_000L)));
    world.joined(HOSTS + 1, 1);
    world.run(70_000);
    world.live().forEach(host -> host.put(new HostInput.CpuUsage(0, 0)));
    world.run(30_000);
    assertThat(tunnels(world.get(HOSTS))).isLessThan(HOSTS);
    world.run(35_000);
    assertThat(world.live()).allMatch(host -> tunnels(host) == HOSTS);
  }

  @Test
  void theFirstEndpointWaitsForItsTunnelsAndLaterJoinsDeferNothing() {
    world.network.filter = (_, _, channel, _) -> channel != Channel.TUNNEL;
    createNetwork();
    var attach = world.attaching(HOSTS, world.order("blue"));
    world.run(1_000);
    assertThat(world.get(HOSTS).core().localEndpoints()).isEmpty();
    world.network.filter = (_, _, _, _) -> true;
    world.await(attach).granted();
    assertThat(tunnels(world.get(HOSTS))).isEqualTo(HOSTS - 1);

    world.joined(HOSTS + 1, 1);
    world.run(5_000);
    assertThat(world.live()).allMatch(host -> tunnels(host) == HOSTS);
  }

  @Test
  void replicationDoesNotPauseWhenTheFeedEnds() {
    world.run(20_000); // until the newest hosts rely on the feed too
    for (String name : List.of("blue", "green", "red")) {
      world.submit(1, NetworkCommands.CreateNetwork.named(name));
      world.run(1_000);
      assertThat(world.live()).as(name).allMatch(host -> host.registry().network(name).isPresent());
      world.run(5_000);
    }
  }

  @Test
  void aRestartedHostGetsAllItsTunnelsWhileItsPeersStillDefer() {
    world.get(HOSTS).crash();
    world.get(HOSTS).start();
    world.run(45_000); // long enough for the peers to release the links that they do not need
    assertThat(tunnels(world.get(HOSTS))).isEqualTo(HOSTS - 1);
    assertThat(tunnels(world.get(HOSTS - 1))).isLessThan(HOSTS - 1);
  }

  @Test
  void tunnelsThatCannotOpenDoNotBlockAttaching() {
    world.network.filter = (_, _, channel, _) -> channel != Channel.TUNNEL;
    createNetwork();
    world.attached(HOSTS, "blue");
    assertThat(tunnels(world.get(HOSTS))).isZero();
  }

  private void createNetwork() {
    world.submit(HOSTS, NetworkCommands.CreateNetwork.named("blue"));
    world.until("it is known", () -> world.get(HOSTS).registry().network("blue").isPresent());
  }

  private static long tunnels(SimHost host) {
    return host.core().tunnelKeys().stream().filter(keys -> keys.spiOut() != 0).count();
  }
}
