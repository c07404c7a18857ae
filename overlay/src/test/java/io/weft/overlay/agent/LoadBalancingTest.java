package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.endpoints.RangeExchange;
import io.weft.overlay.agent.names.NameController;
import io.weft.overlay.agent.services.ServiceController;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.BackendState;
import io.weft.overlay.service.Connections;
import io.weft.vxlan.desired.Frontend;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Services on three whole control planes, in virtual time. Host N runs backend N. */
@Tag("ci")
final class LoadBalancingTest {
  private static final SortedMap<String, String> WEB = new TreeMap<>(Map.of("app", "web"));

  private final HostWorld world;
  private final List<EndpointRecord> backends = new ArrayList<>();

  LoadBalancingTest(@TempDir Path directory) {
    world = new HostWorld(1, directory).grown(3);
    world.submit(
        1,
        new NetworkCommands.CreateNetwork("blue", IpPrefix.parse("10.32.0.0/26"), null, 0, 0, 27));
    world.run(1_000);
    for (int host = 1; host <= 3; host++) {
      AttachOrder order =
          new AttachOrder(
              world.order("blue").id(), "blue", "/netns/web", "eth0", null, "web" + host, WEB);
      backends.add(world.await(world.attaching(host, order)).granted().record());
    }
    create("web", null, Frontend.Algorithm.ROUND_ROBIN).granted(); // every address is leased by now
    world.run(2_000);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aFailingBackendLeavesEveryRotationAndWaitsOutItsEjection() {
    assertEveryHostUses(1, 2, 3);
    world.get(2).failing.add(backends.get(1).id());
    world.run(2_000);
    assertEveryHostUses(1, 3);
    world.get(2).failing.clear();
    world.run(7_000);
    assertEveryHostUses(1, 3);
    world.run(4_000);
    assertEveryHostUses(1, 2, 3);
  }

  @Test
  void aSharedBackendIsANeighbourUntilItGoes() {
    create("other", null, Frontend.Algorithm.ROUND_ROBIN).granted();
    EndpointRecord shared = backends.get(1);
    world.get(2).failing.add(shared.id());
    world.run(2_000);
    assertThat(slots(1, "other")).isEqualTo(slots(1, "web")).containsExactly(1, 3);
    assertThat(services(1).planned().getFirst().neighbours()).containsValue(shared.mac());
    world.get(2).put(new HostInput.Vanished(shared.id()));
    world.run(2_000);
    assertThat(services(1).planned().getFirst().neighbours().values())
        .containsOnly(backends.get(0).mac(), backends.get(2).mac());
  }

  @Test
  void aNewHealthCheckEmptiesNoRotation() {
    world.get(3).failing.add(backends.get(2).id());
    world.run(2_000);
    world.begin(
        2,
        new ServiceCommands.UpdateService(
            "web",
            ServiceOptions.parse(
                new LabelSelector(WEB), Map.of("ports", "80", "health", "http:/"))));
    for (int i = 0; i < 2_000; i++) {
      world.run(1);
      assertEveryHostUses(1, 2);
    }
    assertThat(services(3).services().getFirst().balancing().health().probe())
        .isEqualTo(new Probe.Http(80, "/"));
    world.get(2).failing.add(backends.get(1).id());
    world.run(2_000);
    assertEveryHostUses(1);
  }

  @Test
  void aBackendCanGoInTheStepInWhichItsProbeIsDue() {
    SimHost host = world.get(2);
    long second = 1_000_000_000;
    long due = (Math.floorDiv(world.clock.nowNanos(), second) + 2) * second; // on the probes' grid
    var gone = new HostInput.Vanished(backends.get(1).id());
    world.clock.at(due, () -> host.core().step(due, gone, new ModelEffects(host, host.core())));
    world.run(4_000);
    assertThat(slots(1, "web")).containsExactly(1, 3);
  }

  @Test
  void aKilledAgentFailsAtOnceButKeepsItsBackendsNamesAndTunnelWhileItCouldRestart() {
    world.run(12_000);
    world.network.refusesDials = true;
    SimHost killed = world.get(3);
    HostCore observer = world.get(1).core();
    killed.crash();
    world.run(1_500);
    for (int i = 0; i < 45; i++) {
      assertThat(observer.members()).anyMatch(m -> m.id().equals(killed.id) && !m.present());
      assertThat(slots(1, "web")).containsExactly(1, 2, 3);
      assertThat(observer.watchedPeers()).hasSize(2).allMatch(peer -> peer.present());
      assertThat(observer.controller(NameController.class).resolvable().of(killed.id).values())
          .isNotEmpty();
      world.run(100);
    }
    world.run(1_000);
    assertThat(slots(1, "web")).containsExactly(1, 2);
  }

  @Test
  void eachSideOfAPartitionUsesItsOwnBackends() {
    world.network.cut(3);
    world.run(30_000);
    assertThat(slots(1, "web")).containsExactly(1, 2);
    assertThat(slots(3, "web")).containsExactly(3);
    world.get(3).failing.add(backends.get(2).id());
    world.run(2_000);
    assertThat(slots(3, "web")).as("the last resort").containsExactly(1, 2);
    world.get(3).failing.clear();
    world.network.heal();
    world.run(30_000);
    assertEveryHostUses(1, 2, 3);
  }

  @Test
  void theLocalRegionComesFirstWhileItHasAHealthyBackend() {
    for (int host = 1; host <= 3; host++) {
      world
          .get(host)
          .put(
              new HostInput.ChangeLabels(
                  new TreeMap<>(Map.of("region", host == 3 ? "us" : "eu")),
                  List.of(),
                  new Answer<>()));
    }
    world.run(2_000);
    assertThat(slots(1, "web")).containsExactly(1, 2);
    assertThat(slots(3, "web")).containsExactly(3);
    world.get(3).failing.add(backends.get(2).id());
    world.run(2_000);
    assertEveryHostUses(1, 2);
  }

  @Test
  void aRestartChangesNoRotationAndKeepsTheSettings() {
    set("web", 1, 3, false);
    set("web", 3, 0, true);
    world.run(10_000);
    world.get(2).restart();
    for (int i = 0; i < 300; i++) {
      world.run(10);
      assertThat(slots(1, "web")).containsExactly(1, 1, 2, 1);
      if (!services(2).planned().isEmpty()) {
        assertThat(slots(2, "web")).containsExactly(1, 1, 2, 1);
      }
    }
    assertEveryHostUses(1, 1, 2, 1);
    assertThat(services(2).backends("web").getLast().state()).isEqualTo(BackendState.DRAINED);
  }

  @Test
  void aRestartedHostWaitsForSlowPeersBeforeItEmptiesARotation() {
    set("web", 3, 0, true);
    world.run(5_000);
    world.network.cut(3);
    world.get(3).restart();
    world.run(30_000);
    assertThat(services(3).planned()).as("the kernel's rules stay").isEmpty();
    world.run(20_000);
    assertThat(slots(3, "web")).isEmpty();
  }

  @Test
  void aRetiredBackendIsUnusedByTheReplyAndReturnsIfItStaysAttached() {
    Answer<Boolean> retired = new Answer<>();
    world.get(2).put(new ServiceInput.Retire("web2", retired));
    assertThat(world.await(retired).granted()).isTrue();
    assertEveryHostUses(1, 3);
    world.run(7_000);
    assertEveryHostUses(1, 2, 3);
  }

  @Test
  void aDrainInOneServiceCoversTheOthersAndTheEndpointsRecord() {
    create("other", null, Frontend.Algorithm.ROUND_ROBIN).granted();
    set("web", 2, 0, true);
    world.run(1_000);
    assertThat(slots(1, "other")).containsExactly(1, 3);
    assertThat(labelsAtHost1(2)).containsEntry(WeftLabels.STATE, "draining");
    set("web", 2, 0, false);
    world.run(1_000);
    assertThat(slots(1, "other")).containsExactly(1, 2, 3);
    assertThat(labelsAtHost1(2)).isEqualTo(WEB);
  }

  @Test
  void aLocalDrainNeedsNoQuorumAndSurvivesARestart() {
    world.network.cut(2);
    world.run(10_000);
    drainOnHost2(true);
    assertThat(slots(2, "web")).doesNotContain(2);
    world.network.heal();
    world.run(30_000);
    world.get(2).restart();
    for (int i = 0; i < 300; i++) {
      world.run(10);
      assertThat(slots(1, "web")).containsExactly(1, 3);
      assertThat(labelsAtHost1(2)).containsEntry(WeftLabels.STATE, "draining");
    }
    drainOnHost2(false);
    world.run(2_000);
    assertEveryHostUses(1, 2, 3);
  }

  @Test
  void aDrainDoesNotReachTheReplacementOfTheSameName() {
    drainOnHost2(true);
    world.get(2).put(new HostInput.Vanished(backends.get(1).id()));
    world.run(1_000);
    AttachOrder order =
        new AttachOrder(world.order("blue").id(), "blue", "/netns/web", "eth0", null, "web2", WEB);
    backends.set(1, world.await(world.attaching(2, order)).granted().record());
    world.run(2_000);
    assertThat(slots(1, "web")).containsExactlyInAnyOrder(1, 2, 3);
    assertThat(labelsAtHost1(2)).isEqualTo(WEB);
  }

  @Test
  void aDrainWaitsForCachesActiveClientsAndUnseenConnectionsButNotForIdleOnes() {
    InetAddress proxy = backends.getFirst().ips().getFirst();
    drainOnHost2(true);
    world.run(7_000);
    assertThat(stateAtHost1(2)).as("a proxy may poll only now").isEqualTo(BackendState.DRAINING);

    var busy = List.of(new Connections.Client(proxy, 1, 2));
    world.get(2).connections = new Connections(busy, 0);
    world.run(20_000);
    assertThat(stateAtHost1(2)).isEqualTo(BackendState.DRAINING);
    assertThat(services(1).healthOf(world.get(2).id, backends.get(1).id()).clients())
        .isEqualTo(busy);

    var pooled = List.of(new Connections.Client(proxy, 0, 3));
    for (int accepts = 1; accepts <= 5; accepts++) {
      world.get(2).connections = new Connections(pooled, accepts);
      world.run(2_000);
      assertThat(stateAtHost1(2)).isEqualTo(BackendState.DRAINING);
    }
    world.run(3_000);
    assertThat(stateAtHost1(2)).isEqualTo(BackendState.DRAINED);

    world.get(2).failing.add(backends.get(1).id());
    world.run(2_000);
    assertThat(stateAtHost1(2)).as("its sockets are unknown").isEqualTo(BackendState.DRAINING);
    assertThat(world.get(2).core().problems()).anyMatch(p -> p.code().equals("drain-stalled"));
  }

  private void drainOnHost2(boolean drained) {
    Answer<Boolean> answer = new Answer<>();
    world.get(2).put(new ServiceInput.SetDrained(List.of(backends.get(1).id()), drained, answer));
    assertThat(world.await(answer).granted()).isTrue();
  }

  private BackendState stateAtHost1(int backend) {
    return seenAtHost1(backend).state();
  }

  private Map<String, String> labelsAtHost1(int backend) {
    return seenAtHost1(backend).endpoint().labels();
  }

  private Backend seenAtHost1(int backend) {
    return services(1).backends("web").stream()
        .filter(b -> b.endpoint().id().equals(backends.get(backend - 1).id()))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void sourceHashMovesOnlyTheClientsOfTheBackendThatLeft() {
    create("sticky", null, Frontend.Algorithm.SOURCE_HASH).granted();
    world.run(1_000);
    List<Integer> before = slots(1, "sticky");
    assertThat(before).contains(1, 2, 3).isEqualTo(slots(2, "sticky"));
    set("sticky", 2, 0, true);
    List<Integer> after = slots(1, "sticky");
    assertThat(IntStream.range(0, before.size()))
        .allMatch(i -> before.get(i).equals(after.get(i)) == (before.get(i) != 2));
  }

  @Test
  void noEndpointSharesAVirtualAddress_INV_IPAM_1() {
    IpAddress used = IpAddress.of(backends.getFirst().ips().getFirst());
    assertThat(create("taken", used, Frontend.Algorithm.ROUND_ROBIN).refusal().message())
        .contains("in use on host");
    create("chosen", used.plus(1), Frontend.Algorithm.ROUND_ROBIN).granted();
    assertThat(
            world
                .await(world.attaching(1, world.order("blue", used.plus(1).toString())))
                .refusal()
                .message())
        .contains("load-balanced service");
    List<IpAddress> virtual =
        world.get(1).core().registry().services().stream().map(Service::address).toList();
    for (int free = 62 - backends.size() - virtual.size(); free > 0; free--) {
      assertThat(IpAddress.of(world.attached(1, "blue").record().ips().getFirst()))
          .isNotIn(virtual);
    }
    assertThat(world.await(world.attaching(2, world.order("blue"))).refusal().message())
        .contains("no free address");
  }

  private Answer<CommandResult.Answer> create(
      String name, @Nullable IpAddress ip, Frontend.Algorithm algorithm) {
    ServiceSpec spec =
        new ServiceSpec(
            new LabelSelector(WEB),
            ServicePort.parse(List.of("80"), List.of()),
            algorithm,
            HealthCheck.of(new Probe.Tcp(80)));
    Answer<CommandResult.Answer> answer = new Answer<>();
    world
        .get(1)
        .put(new RangeExchange.ClaimForService(new CreateService(name, "blue", ip, spec), answer));
    return world.await(answer);
  }

  private void set(String service, int backend, int weight, boolean drained) {
    world.submit(
        1,
        new ServiceCommands.SetBackend(
            service,
            new BackendSetting(backends.get(backend - 1).id(), weight, drained),
            List.of()));
  }

  private void assertEveryHostUses(Integer... expected) {
    for (int host = 1; host <= 3; host++) {
      assertThat(slots(host, "web")).as("host %d", host).containsExactly(expected);
    }
  }

  private ServiceController services(int host) {
    return world.get(host).core().controller(ServiceController.class);
  }

  private List<Integer> slots(int host, String service) {
    List<InetAddress> addresses = backends.stream().map(b -> b.ips().getFirst()).toList();
    return services(host).planned().getFirst().frontends().stream()
        .filter(f -> f.service().equals(service))
        .flatMap(f -> f.slots().stream())
        .map(slot -> addresses.indexOf(slot.ip()) + 1)
        .toList();
  }
}
