package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.labels.UnattachedContainers;
import io.weft.overlay.agent.query.Clusters;
import io.weft.overlay.agent.routing.Reachability;
import io.weft.overlay.records.LabelGroup;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
final class StaleRecordsTest {
  private record Publish() implements HostInput {}

  private final HostWorld world;

  StaleRecordsTest(@TempDir Path directory) {
    world = new HostWorld(1, directory).grown(3);
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void aRestartedHostWithdrawsTheContainersThatItListedAsUnattached() {
    SimHost host = world.get(3);
    String key = "un/traefik.";
    var directory = Clusters.of(world.get(2).core().source()).directory();
    host.put(new UnattachedContainers.Listed(LabelGroup.TRAEFIK, List.of("web")));
    world.until("host 2 has the record", () -> directory.record(host.id, key).isPresent());

    host.crash();
    host.start();
    world.run(5_000);
    assertThat(directory.record(host.id, key)).as("before the first listing").isPresent();
    host.put(new UnattachedContainers.Listed(LabelGroup.TRAEFIK, List.of()));
    world.run(5_000);
    assertThat(directory.record(host.id, key)).as("before gossip.superseded ends").isEmpty();
  }

  @Test
  void aRestartedHostWithdrawsThePathsThatItListedAsBroken() {
    world.run(5_000);
    SimHost host = world.get(3);
    var broken =
        new Reachability(
            true, ByteString.EMPTY, false, List.of(), List.of(world.get(1).id.prefix()));
    var context = Clusters.of(host.core().source()).context();
    context.bus.on(
        Publish.class,
        _ -> context.gossip(new GossipInput.PutRecord(Reachability.KEY, broken.encode())));
    host.put(new Publish());
    var routing = Clusters.of(world.get(2).core().source()).routing();
    world.until("host 2 has the record", () -> routing.reachability(host.id).equals(broken));

    host.crash();
    host.start();
    world.run(5_000);
    assertThat(routing.routes(host.id)).as("during rediscovery").isEmpty();
    world.run(10_000);
    assertThat(routing.routes(host.id)).as("before gossip.superseded ends").hasSize(1);
  }
}
