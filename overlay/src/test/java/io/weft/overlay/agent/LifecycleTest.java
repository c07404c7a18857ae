package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.hostnet.filter.FilterResolver;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.EndpointRequest.Allocate;
import io.weft.overlay.endpoint.EndpointRequest.Create;
import io.weft.overlay.endpoint.EndpointRequest.Families;
import io.weft.overlay.endpoint.EndpointRequest.Join;
import io.weft.overlay.endpoint.EndpointRequest.Leave;
import io.weft.overlay.endpoint.EndpointRequest.Release;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.PlanFailure;
import io.weft.overlay.endpoint.Stage;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.request.Reply;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The endpoint lifecycle, step by step as a container engine drives it. */
class LifecycleTest {
  private static final Owner V4 = new Owner(Owner.Kind.DOCKER_IPAM, "pool", "4");
  private static final Owner V6 = new Owner(Owner.Kind.DOCKER_IPAM, "pool", "6");
  private static final Owner CONTAINER = new Owner(Owner.Kind.DOCKER, "container", "");
  private static final Metadata DB =
      new Metadata(
          "db",
          new TreeMap<>(Map.of("app", "db")),
          List.of("sql"),
          List.of(PortRange.parse("tcp/5432")));

  private final HostWorld world;
  private final SimHost host;

  LifecycleTest(@TempDir Path directory) {
    world = new HostWorld(5, directory).founded();
    host = world.get(1);
    world.submit(
        1,
        new CreateNetwork(
            "blue",
            IpPrefix.parseSubnet("10.9.0.0/16"),
            IpPrefix.parseSubnet("fd00:9::/64"),
            0,
            0,
            0));
  }

  @AfterEach
  void close() {
    world.close();
  }

  private <T> Answer<T> step(Function<Reply<T>, EndpointRequest> request) {
    Answer<T> answer = new Answer<>();
    host.put(new HostInput.EndpointStep(request.apply(answer)));
    return answer;
  }

  private <T> T granted(Answer<T> answer) {
    return world.await(answer).granted();
  }

  private Answer<LocalEndpoint> allocate(Owner owner, Families families, @Nullable String ip) {
    String id = world.order("blue").id();
    return step(r ->
        new Allocate(
            owner,
            id,
            "blue",
            families,
            ip == null ? null : IpAddress.parse(ip),
            Metadata.anonymous(id),
            r));
  }

  private Answer<LocalEndpoint> create() {
    return step(
        r -> new Create(CONTAINER, List.of(V4, V6), null, "", "peer", EndpointOptions.NONE, r));
  }

  private LocalEndpoint created() {
    granted(allocate(V4, Families.IPV4, null));
    granted(allocate(V6, Families.IPV6, null));
    return granted(create());
  }

  private Answer<LocalEndpoint> join(Stage stage) {
    return step(r -> new Join(CONTAINER, DB, "/sandbox", stage, r));
  }

  private List<LocalPort> plannedPorts() {
    return Objects.requireNonNull(host.plan).networks().stream()
        .flatMap(n -> n.ports().stream())
        .toList();
  }

  private void restart() {
    host.crash();
    host.saved = host.saved.found(host.interfaces);
    host.restart();
    world.run(1_000);
  }

  @Test
  void aDockerGatewayTakesTheEndOfABlockAndLastsAsLongAsItsContainers() {
    String id = created().record().id();
    Network blue = host.registry().network("blue").orElseThrow();
    LocalEndpoint gateway =
        granted(
            step(r ->
                new EndpointRequest.SetGateway(
                    world.order("blue").id(), blue, role -> role.withDocker(true), r)));
    assertThat(gateway.record().ips().getFirst().getHostAddress()).isEqualTo("10.9.0.255");
    granted(
        this.<LocalEndpoint>step(
            r -> new EndpointRequest.UseGateway(CONTAINER, true, NatFamilies.ALL, List.of(), r)));
    granted(join(Stage.JOINED));

    restart();
    world.run(60_000);
    assertThat(host.applied.published().get(id).outbound()).isTrue();
    assertThat(host.applied.published().get(id).addresses()).as("without IPv6").hasSize(1);
    assertThat(host.applied.networks().getFirst().routing().gateway().defaultRoute())
        .as("open to the whole network")
        .isFalse();

    granted(this.<Boolean>step(r -> new Release(CONTAINER, false, r)));
    world.run(60_000);
    assertThat(host.saved.endpoints()).isEmpty();
    assertThat(host.applied.published()).isEmpty();
  }

  @Test
  void aGatewayMovesOnlyOnceTheContainersThatWereToldItsAddressHaveJoined() {
    created();
    Network blue = host.registry().network("blue").orElseThrow();
    LocalEndpoint gateway =
        granted(
            step(r ->
                new EndpointRequest.SetGateway(
                    world.order("blue").id(), blue, role -> role.withDocker(true), r)));
    granted(
        this.<LocalEndpoint>step(
            r -> new EndpointRequest.UseGateway(CONTAINER, true, NatFamilies.ALL, List.of(), r)));
    String ip = gateway.record().ips().getFirst().getHostAddress();
    Owner next = new Owner(Owner.Kind.DOCKER_IPAM, "pool", "next");
    assertThat(world.await(allocate(next, Families.IPV4, ip)).refusal().message())
        .contains("still starting");
    assertThat(host.saved.endpoints()).hasSize(2).contains(gateway);

    Answer<LocalEndpoint> fixed = allocate(next, Families.IPV4, ip);
    world.run(1_000);
    granted(join(Stage.JOINED));
    assertThat(granted(fixed).record().ips()).containsExactly(gateway.record().ips().getFirst());
    assertThat(host.applied.networks().getFirst().routing().gateway().addresses())
        .hasSize(2)
        .noneMatch(own -> gateway.record().ips().contains(own.address()));
  }

  @Test
  void everyStepCanBeRepeatedAlsoWhileItIsPending() {
    Answer<LocalEndpoint> first = allocate(V4, Families.IPV4, null);
    assertThat(granted(allocate(V4, Families.IPV4, null))).isEqualTo(granted(first));
    granted(allocate(V6, Families.IPV6, null));
    Answer<LocalEndpoint> pending = create();
    assertThat(granted(create())).isEqualTo(granted(pending)).isEqualTo(granted(create()));
    assertThat(host.trail).filteredOn(t -> t.startsWith("wire")).hasSize(1);

    LocalEndpoint joined = granted(join(Stage.JOINED));
    assertThat(granted(join(Stage.JOINING))).isEqualTo(joined);
    assertThat(joined.record().ips()).hasSize(2);
    assertThat(host.saved.endpoints()).containsExactly(joined);

    for (int i = 0; i < 2; i++) {
      granted(this.<Boolean>step(r -> new Leave(CONTAINER, r)));
      assertThat(plannedPorts()).isEmpty();
      assertThat(host.interfaces).hasSize(1);
    }
    assertThat(granted(this.<Boolean>step(r -> new Release(CONTAINER, false, r)))).isTrue();
    assertThat(granted(this.<Boolean>step(r -> new Release(CONTAINER, false, r)))).isFalse();
    assertThat(host.interfaces).isEmpty();
    assertThat(host.saved.endpoints()).isEmpty();
  }

  @Test
  void everyStageSurvivesACrashINVIPAM1() {
    String ip =
        granted(allocate(V4, Families.IPV4, null)).record().ips().getFirst().getHostAddress();
    restart();
    assertThat(world.await(world.attaching(1, world.order("blue", ip))).refusal().message())
        .contains("in use");
    created();
    restart();
    LocalEndpoint joined = granted(join(Stage.JOINED));
    restart();
    assertThat(host.core().localEndpoints()).containsExactly(joined);
    assertThat(joined.record().ips().getFirst().getHostAddress()).isEqualTo(ip);
  }

  @Test
  void peersLearnOfAnEndpointOnlyOnceItJoins() {
    SimHost peer = world.joined(2, 1);
    created();
    world.run(3_000);
    assertThat(peer.core().liveEndpoints().getOrDefault(host.id, List.of())).isEmpty();
    granted(join(Stage.JOINING));
    world.run(3_000);
    assertThat(peer.core().liveEndpoints().get(host.id))
        .map(Metadata::of)
        .containsExactly(
            new Metadata(
                DB.name(),
                new TreeMap<>(Map.of("app", "db", "weft.runtime", "docker")),
                DB.aliases(),
                DB.ports()));
  }

  @Test
  void aSelectedPortStaysClosedUntilItsFilterCanBeInstalled() {
    world.submit(
        1,
        new PolicyCommands.ApplyPolicy(
            new Policy("db", "blue", new LabelSelector(DB.labels()), List.of())));
    created();
    granted(join(Stage.JOINING));
    assertThat(plannedPorts()).isEmpty();
    granted(join(Stage.JOINED));
    assertThat(plannedPorts()).hasSize(1);
    assertThat(FilterResolver.resolve(Objects.requireNonNull(host.plan).policy()))
        .map(filter -> filter.port().netns())
        .containsExactly("/sandbox");
  }

  @Test
  void aJoinThatTheKernelRefusesKeepsTheAddresses() {
    created();
    host.applyFailures = List.of(new PlanFailure(null, "no bridge"));
    assertThat(world.await(join(Stage.JOINED)).refusal().message()).isEqualTo("no bridge");
    assertThat(host.saved.endpoints()).map(LocalEndpoint::stage).containsExactly(Stage.CREATED);
  }

  @Test
  void aContainersEndpointIsNotDetachedBehindItsEngine() {
    created();
    granted(join(Stage.JOINED));
    assertThat(world.await(world.detaching(1, "db")).refusal().message())
        .contains("docker network disconnect blue db");
  }

  @Test
  void anEndpointWhoseNamespaceIsGoneIsReleased() {
    EndpointRecord dead = world.attached(1, "blue").record();
    host.put(new HostInput.Vanished(dead.id()));
    world.run(100);
    assertThat(host.saw("endpoint-released")).isTrue();
    assertThat(
            granted(world.attaching(1, world.order("blue", dead.ips().getFirst().getHostAddress())))
                .record()
                .ips())
        .contains(dead.ips().getFirst());
  }

  @Test
  void theHostsOwnEndpointReturnsAfterARebootAndAfterItsRemoval() {
    LocalEndpoint own =
        granted(
            world.attaching(
                1,
                new AttachOrder(
                    "0123456789ab",
                    "blue",
                    "/host",
                    "blue0",
                    null,
                    null,
                    new TreeMap<>(),
                    List.of(),
                    new Owner(Owner.Kind.HOST, "blue", ""),
                    EndpointOptions.NONE)));
    host.interfaces.clear();
    restart();
    assertThat(host.core().localEndpoints()).containsExactly(own);

    host.interfaces.clear();
    host.wireError = "busy";
    host.put(new HostInput.Vanished(own.record().id()));
    world.run(1_000);
    host.wireError = null;
    world.run(10_000);
    assertThat(host.core().localEndpoints()).containsExactly(own);
    assertThat(host.interfaces).containsExactly(own.record().id());
  }
}
