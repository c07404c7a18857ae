package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.endpoints.NetworkUseController.Purpose;
import io.weft.overlay.agent.endpoints.NetworkUseController.RequireUnused;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.vxlan.desired.DesiredRouting;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GatewayTest {
  private static final IpPrefix LAN = IpPrefix.parse("192.168.10.0/24");
  private final HostWorld world;

  GatewayTest(@TempDir Path directory) {
    world = new HostWorld(11, directory);
    world.founded().grown(3);
    world.submit(1, NetworkCommands.CreateNetwork.named("blue"));
    world.run(5_000);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void theLowestMetricWinsAndAFailedHostIsTheLastResort() {
    world.attached(3, "blue");
    InetAddress backup = advertise(1, 200);
    InetAddress preferred = advertise(2, 100);
    awaitNextHop(preferred);
    world.get(2).crash();
    awaitNextHop(backup);
    set(1, role -> role.withRoutes(List.of()));
    awaitNextHop(preferred);
  }

  @Test
  void anUnusedGatewayIsReleasedUnlessPinned() {
    set(1, role -> role.withDefaultRoute(true));
    LocalEndpoint pinned = set(2, GatewayRole::pin);
    world.get(2).restart();
    world.run(60_000);
    assertThat(world.get(1).core().allocations()).isEmpty();
    assertThat(world.get(2).core().allocations()).containsExactly(pinned);
  }

  @Test
  void aConfiguredGatewayBlocksAChangeOfKindAndNeverOutlivesOne() {
    advertise(2, 100);
    world.run(5_000);
    Answer<List<String>> unused = new Answer<>();
    world.get(1).put(new RequireUnused(List.of("blue"), Purpose.KIND_CHANGE, unused));
    assertThat(world.await(unused).refusal().message()).contains("withdraw the routes");

    world.submit(
        1,
        new NetworkCommands.UpdateNetwork(
            "blue", NetworkSettings.of(NetworkSetting.KIND, NetworkKind.INTERNAL)));
    world.run(5_000);
    assertThat(world.get(2).core().allocations()).isEmpty();
  }

  @Test
  void aLaterNetworkOverridesAnAdvertisement() {
    world.attached(3, "blue");
    awaitNextHop(advertise(1, 100));
    world.submit(
        1,
        new NetworkCommands.CreateNetwork("red", IpPrefix.parse("192.168.10.0/25"), null, 0, 0, 0));
    world.until("the route is gone", () -> routing(3).nextHops().isEmpty());
  }

  @Test
  void anExportFollowsTheLeases() {
    set(1, role -> role.exportingTo(100));
    IpPrefix block = IpPrefix.around(network().subnet().last(), network().hostBlockLength());
    world
        .await(
            world.attaching(
                1, world.order("blue", block.block(32, BigInteger.TEN).ip().toString())))
        .granted();
    assertThat(Objects.requireNonNull(routing(1).gateway()).blocks()).hasSize(2).contains(block);
  }

  @Test
  void aGatewayGivesUpItsAddressToAnEndpointOnAnyHost() {
    world.attached(3, "blue");
    InetAddress address = advertise(1, 100);
    for (int host : List.of(1, 2)) {
      awaitNextHop(address);
      LocalEndpoint fixed = world.await(attachAt(host, address)).granted();
      assertThat(fixed.record().ips()).containsExactly(address);
      EndpointRecord gateway = set(1, role -> role).record();
      assertThat(gateway.ips()).doesNotContain(address);
      assertThat(gateway.mac()).isNotEqualTo(fixed.record().mac());
      address = gateway.ips().getFirst();
    }
    awaitNextHop(address);
    assertThat(world.get(1).core().allocations()).hasSize(2);

    world.joinedAs(4, Grant.WORKER);
    assertThat(world.await(attachAt(4, address)).refusal().message()).contains("in use on host");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 5, 20, 100})
  void aCrashDuringAMoveLeavesOneGateway(int millis) {
    InetAddress address = advertise(1, 100);
    attachAt(1, address);
    world.run(millis);
    SimHost host = world.get(1);
    host.crash();
    host.saved = host.saved.found(host.interfaces);
    host.restart();
    world.run(10_000);
    assertThat(host.core().allocations())
        .filteredOn(e -> e.owner().runtime() == Owner.Kind.GATEWAY)
        .singleElement()
        .matches(e -> e.record().gateway() != null);
    assertThat(host.core().allocations()).flatMap(e -> e.record().ips()).doesNotHaveDuplicates();
  }

  private Answer<LocalEndpoint> attachAt(int host, InetAddress address) {
    return world.attaching(host, world.order("blue", address.getHostAddress()));
  }

  private InetAddress advertise(int host, int metric) {
    var route = new GatewayRole.Advertisement(LAN, metric, true, 0, true);
    return set(host, role -> role.withRoutes(List.of(route))).record().ips().getFirst();
  }

  private LocalEndpoint set(int host, UnaryOperator<GatewayRole> change) {
    Answer<LocalEndpoint> reply = new Answer<>();
    world
        .get(host)
        .put(
            new HostInput.EndpointStep(
                new EndpointRequest.SetGateway(
                    world.order("blue").id(), network(), change, reply)));
    return world.await(reply).granted();
  }

  private Network network() {
    return world.get(1).registry().network("blue").orElseThrow();
  }

  private DesiredRouting routing(int host) {
    return Objects.requireNonNull(world.get(host).plan).networks().getFirst().routing();
  }

  private void awaitNextHop(InetAddress via) {
    world.until("the next hop is " + via, () -> via.equals(routing(3).nextHops().get(LAN)));
  }
}
