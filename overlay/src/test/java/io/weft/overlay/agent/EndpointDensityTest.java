package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.registry.networks.NetworkCommands;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class EndpointDensityTest {
  private final HostWorld world;

  EndpointDensityTest(@TempDir Path directory) {
    world = new HostWorld(3, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  /** Compose numbers its replicas, so no two of these sets are equal: the worst case. */
  private static SortedMap<String, String> composeLabels(int replica) {
    SortedMap<String, String> labels = new TreeMap<>();
    Map.of(
            "config-hash",
            "c".repeat(64),
            "container-number",
            Integer.toString(replica),
            "depends_on",
            "db:service_started:false",
            "image",
            "sha256:" + "d".repeat(64),
            "oneoff",
            "False",
            "project",
            "storefront",
            "project.config_files",
            "/srv/storefront/compose.yaml",
            "project.working_dir",
            "/srv/storefront",
            "service",
            "checkout",
            "version",
            "2.29.7")
        .forEach((key, value) -> labels.put("com.docker.compose." + key, value));
    return labels;
  }

  private Answer<LocalEndpoint> attach(int replica) {
    return world.attaching(
        1,
        new AttachOrder(
            "%011x%021x".formatted(replica, 0),
            "blue",
            "/run/netns/e" + replica,
            "eth0",
            null,
            "storefront-checkout-" + replica,
            composeLabels(replica)));
  }

  private void attachAll(int from, int to) {
    IntStream.range(from, to)
        .mapToObj(this::attach)
        .toList()
        .forEach(a -> world.await(a).granted());
  }

  private void awaitPeer(int count) {
    world.until(
        "host 2 has all records and routes",
        () ->
            world
                    .get(2)
                    .core()
                    .liveEndpointSnapshot()
                    .equals(world.get(1).core().liveEndpointSnapshot())
                && world.get(2).reachable().size() == count);
  }

  @Test
  void aHostFillsUpToTheLimit() {
    world.grown(2);
    world.submit(2, NetworkCommands.CreateNetwork.named("blue"));
    world.attached(2, "blue");
    attachAll(0, 1_022);
    assertThat(world.await(attach(1_022)).refusal().message()).contains("limit of 1022 endpoints");
    awaitPeer(1_022);

    world.get(1).restart();
    world.run(8_000);
    world.await(world.detaching(1, "storefront-checkout-5")).granted();
    attachAll(1_022, 1_023);
    awaitPeer(1_022);
  }
}
