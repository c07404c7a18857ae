package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.AddressClaim;
import io.weft.overlay.endpoint.Claimant;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.RangeReturns;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Containers get their addresses back. The first block has seven addresses. */
class AddressClaimsTest {
  private final HostWorld world;
  private final SimHost host;
  private final String networkId;

  AddressClaimsTest(@TempDir Path directory) {
    world = new HostWorld(5, directory).founded();
    host = world.get(1);
    CreateNetwork create =
        new CreateNetwork("blue", IpPrefix.parseSubnet("10.9.0.0/24"), null, 0, 0, 29);
    networkId = ((CommandResult.NetworkAnswer) world.submit(1, create)).network().id();
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void addressesSurviveAPowerLossInAnyStartOrder() {
    IpAddress a = start(podman("a"));
    IpAddress b = start(podman("b"));
    host.crash();
    host.saved = host.saved.found(List.of());
    host.restart();
    world.run(1_000);
    assertThat(start(podman("new"))).isNotIn(a, b);
    assertThat(start(podman("b"))).isEqualTo(b);
    assertThat(start(podman("a"))).isEqualTo(a);
  }

  @Test
  void aFullBlockTakesTheAddressOfTheLongestStopped() {
    List<IpAddress> ips = IntStream.range(0, 7).mapToObj(i -> start(podman("c" + i))).toList();
    stop(podman("c5"));
    stop(podman("c2"));
    assertThat(start(podman("new"))).isEqualTo(ips.get(5));
    assertThat(start(podman("c2"))).isEqualTo(ips.get(2));
    assertThat(start(podman("c5"))).as("INV-IPAM-1").isNotIn(ips);
  }

  @Test
  void anAddressThatWentToAnotherHostIsNotTakenBack() {
    world.joined(2, 1);
    IpAddress former = start(podman("a"));
    stop(podman("a"));
    world.await(world.attaching(2, world.order("blue", former.toString()))).granted();
    assertThat(start(podman("a"))).as("INV-IPAM-2").isNotEqualTo(former);
  }

  @Test
  void removedContainersDoNotDisplaceAStoppedOne() {
    IpAddress kept = start(docker("db"));
    stop(docker("db"));
    for (int i = 0; i < 20; i++) {
      Owner job = docker("job" + i);
      assertThat(start(job)).isNotEqualTo(kept);
      stop(job);
      put(new EndpointRequest.ContainerRemoved(claimant(job)));
    }
    assertThat(start(docker("db"), kept)).isEqualTo(kept);
  }

  @Test
  void aContainerMistakenForAnotherLeavesItsAddressInExchange() {
    IpAddress a = start(docker("a"));
    IpAddress b = start(docker("b"));
    stop(docker("a"));
    stop(docker("b"));
    start(docker("a"), b);
    world.run(1_000);
    assertThat(host.saved.claims().values())
        .filteredOn(c -> c.claimant().id().equals("b"))
        .map(AddressClaim::address)
        .containsExactly(a);
  }

  @Test
  void aBlockIsKeptUntilItsStoppedContainerIsRemoved() {
    IntStream.range(0, 7).forEach(i -> start(podman("c" + i)));
    Owner db = docker("db");
    IpAddress inSecondBlock = start(db);
    stop(podman("c0"));
    stop(db);
    world.run(3 * RangeReturns.SCAN_MILLIS);
    assertThat(start(db, inSecondBlock)).isEqualTo(inSecondBlock);
    stop(db);
    put(new EndpointRequest.ContainerRemoved(claimant(db)));
    world.run(3 * RangeReturns.SCAN_MILLIS);
    assertThat(start(db, inSecondBlock)).isNotEqualTo(inSecondBlock);
  }

  private static Owner podman(String id) {
    return new Owner(Owner.Kind.NETAVARK, id, "eth0");
  }

  private static Owner docker(String id) {
    return new Owner(Owner.Kind.DOCKER_IPAM, id, "");
  }

  private static Claimant claimant(Owner owner) {
    return new Claimant(Owner.Kind.DOCKER, owner.id(), owner.id());
  }

  private IpAddress start(Owner owner, IpAddress... preferred) {
    Answer<LocalEndpoint> answer = new Answer<>();
    Metadata metadata = new Metadata(owner.id(), new TreeMap<>(), List.of(), List.of());
    put(
        new EndpointRequest.Allocate(
            owner,
            world.order("blue").id(),
            "blue",
            EndpointRequest.Families.ALL,
            null,
            null,
            List.of(preferred),
            metadata,
            answer));
    IpAddress address = IpAddress.of(world.await(answer).granted().record().ips().getFirst());
    if (owner.isEngine()) {
      put(new EndpointRequest.Claim(networkId, address, claimant(owner)));
    }
    return address;
  }

  private void stop(Owner owner) {
    Answer<Boolean> answer = new Answer<>();
    put(new EndpointRequest.Release(owner, false, answer));
    assertThat(world.await(answer).granted()).isTrue();
  }

  private void put(EndpointRequest request) {
    host.put(new HostInput.EndpointStep(request));
  }
}
