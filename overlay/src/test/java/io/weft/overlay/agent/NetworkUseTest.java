package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.endpoints.NetworkUseController;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NetworkUseTest {
  private final HostWorld world;

  NetworkUseTest(@TempDir Path directory) {
    world = new HostWorld(1, directory);
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void aSilentLeaseHolderMayUseTheNetwork() {
    start(NetworkKind.OVERLAY);
    world.submit(1, CreateNetwork.named("empty"));
    LocalEndpoint endpoint = world.attached(3, "blue");
    world.get(3).crash();
    world.run(60_000);
    assertRefused(false, "may be in use on host-3");
    world.get(1).restart();
    world.run(20_000);
    assertRefused(false, "may be in use on host-3");
    assertThat(check("blue", true).granted()).containsExactly("blue");
    assertThat(check("empty", false).granted()).containsExactly("empty");

    world.get(3).start();
    world.run(20_000);
    assertRefused(true, "has 1 endpoints");
    world.await(world.detaching(3, endpoint.record().id())).granted();
    world.run(5_000);
    assertThat(check("blue", false).granted()).containsExactly("blue");
  }

  @Test
  void oneUsedNetworkRefusesAListAndIsNamed() {
    start(NetworkKind.OVERLAY);
    world.submit(1, CreateNetwork.named("empty"));
    LocalEndpoint endpoint = world.attached(3, "blue");
    world.run(5_000);
    List<String> networks = List.of("empty", "missing", "blue");
    assertThat(check(networks, false).refusal().message()).startsWith("network blue has 1");

    world.await(world.detaching(3, endpoint.record().id())).granted();
    world.run(5_000);
    assertThat(check(networks, false).granted()).isEqualTo(networks);
  }

  @Test
  void anotherHostsPoolAddressCountsThoughGossipOmitsIt() {
    start(NetworkKind.POOL);
    String id = "ab".repeat(16);
    Answer<LocalEndpoint> address = new Answer<>();
    world
        .get(3)
        .put(
            new HostInput.EndpointStep(
                new EndpointRequest.Allocate(
                    new Owner(Owner.Kind.DOCKER_IPAM, "pool", id),
                    id,
                    "blue",
                    EndpointRequest.Families.IPV4,
                    null,
                    null,
                    List.of(),
                    Metadata.anonymous(id),
                    address)));
    world.await(address).granted();
    assertRefused(false, "containers on host-3");
  }

  @Test
  void aHostThatGossipStillListsAsAliveMustRespond() {
    start(NetworkKind.OVERLAY);
    world.await(world.detaching(3, world.attached(3, "blue").record().id())).granted();
    world.run(5_000);
    world.get(3).crash();
    assertRefused(false, "may be in use on host-3");

    world.get(2).crash();
    world.run(20_000);
    assertThat(check("blue", true).refusal().message())
        .as("without a quorum")
        .startsWith("nothing was changed");
  }

  private void start(NetworkKind kind) {
    world.grown(3).until("three voters", () -> world.voters().size() == 3);
    world.submit(3, CreateNetwork.named("blue").ofKind(kind));
  }

  private Answer<List<String>> check(String network, boolean force) {
    return check(List.of(network), force);
  }

  private Answer<List<String>> check(List<String> networks, boolean force) {
    Answer<List<String>> answer = new Answer<>();
    world.get(1).put(new NetworkUseController.RequireUnused(networks, force, answer));
    return world.await(answer);
  }

  private void assertRefused(boolean force, String cause) {
    assertThat(check("blue", force).refusal().message()).contains(cause);
  }
}
