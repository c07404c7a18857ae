package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.names.NameController;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.policy.PolicyController;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.PlanFailure;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PolicyDirection;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What hosts do about a peer that misses an address's change of owner. */
class StalePeerTest {
  private static final String RESERVED = "10.40.255.5";

  private final HostWorld world;

  StalePeerTest(@TempDir Path directory) {
    world = new HostWorld(3, directory).grown(3);
    world.until("all vote", () -> world.voters().size() == 3);
    world.submit(
        1,
        new NetworkCommands.CreateNetwork(
                "blue", IpPrefix.parseSubnet("10.40.0.0/16"), null, 0, 0, 0)
            .reserving(IpPrefix.parseSubnet("10.40.255.0/24")));
    world.run(5_000);
    List.of(1, 2, 3).forEach(host -> world.attached(host, "blue"));
    world.submit(
        1,
        new PolicyCommands.ApplyPolicy(
            new Policy(
                "deny",
                "blue",
                LabelSelector.ALL,
                Map.of(PolicyDirection.INGRESS, List.of()),
                false)));
    world.run(5_000);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void onlyNewEndpointsAreUnconfirmedWhileAPeersAgentIsDown() {
    world.get(3).crash();
    List<InetAddress> added = world.attached(1, "blue").record().ips();
    world.run(60_000);
    assertThat(unconfirmed()).isEqualTo(added);
    world.get(3).start();
    world.until("host 3 confirms", () -> unconfirmed().isEmpty());
  }

  @Test
  void aRestartedAgentAssumesThatNothingIsConfirmed() {
    world.get(3).crash();
    world.get(1).restart();
    world.run(60_000);
    assertThat(unconfirmed()).hasSize(1);
  }

  @Test
  void aPeerWhoseKernelRejectsThePlanDoesNotConfirm() {
    world.get(3).applyFailures = List.of(new PlanFailure(null, "out of memory"));
    List<InetAddress> added = world.attached(1, "blue").record().ips();
    world.run(20_000);
    assertThat(unconfirmed()).isEqualTo(added);
  }

  @Test
  void aPeerThatKeepsItsFormerRulesDoesNotConfirm() {
    world.get(3).put(new PolicyController.Enforcement(List.of(), true, Optional.empty()));
    List<InetAddress> added = world.attached(1, "blue").record().ips();
    world.run(20_000);
    assertThat(unconfirmed()).isEqualTo(added);
    world.get(3).put(new PolicyController.Enforcement(List.of(), false, Optional.empty()));
    world.until("host 3 confirms", () -> unconfirmed().isEmpty());
  }

  @Test
  void aSilentHostLosesOnlyTheNameOfTheAddressThatMoved() { // INV-DNS-1
    SimHost observer = world.get(1);
    SimHost silent = world.get(2);
    observer.probeSucceeds = _ -> true;
    AttachOrder o = world.order("blue");
    var dns = new EndpointOptions(true, false);
    world
        .await(
            world.attaching(
                1,
                new AttachOrder(
                    o.id(),
                    "blue",
                    o.netns(),
                    "eth0",
                    null,
                    null,
                    o.labels(),
                    o.aliases(),
                    o.owner(),
                    dns)))
        .granted();
    String former =
        world.await(world.attaching(2, world.order("blue", RESERVED))).granted().record().id();
    world.run(2_000);

    world.network.cut(1);
    world.run(30_000);
    world.await(world.detaching(2, former)).granted();
    world.await(world.attaching(3, world.order("blue", RESERVED))).granted();
    silent.crash();
    world.get(3).restart(); // now no running agent knows of the detachment
    world.run(30_000);
    world.network.heal();
    world.run(60_000);

    ClusterEndpoints names = observer.core().controller(NameController.class).resolvable();
    assertThat(names.of(world.get(3).id).keySet()).hasSize(2);
    assertThat(names.of(silent.id).keySet()).doesNotContain(former).hasSize(1);
  }

  @Test
  void onlyEndpointsFromBeforeARestartAreRestoredAndOnlyForAMinute() { // INV-POL-2
    world.get(3).crash();
    world.get(1).restart();
    world.run(20_000);
    String added = world.attached(1, "blue").record().id();
    world.run(30_000);
    assertThat(restored()).hasSize(1).doesNotContain(added);

    world.run(15_000);
    assertThat(restored()).isEmpty();
  }

  @Test
  void aPeersRestartVoidsThePreviousConfirmationsOfReservedAddressesOnly() { // INV-POL-1, -2
    String moving =
        world.await(world.attaching(1, world.order("blue", RESERVED))).granted().record().id();
    world.run(5_000);
    world.get(3).crash();
    world.get(1).restart();
    world.run(10_000);
    assertThat(restored()).hasSize(2);

    world.get(2).restart();
    world.run(10_000);
    assertThat(restored()).hasSize(1).doesNotContain(moving);
  }

  @Test
  void anEndpointWhoseDeletionWasLostReturnsOnlyIfItIsPublishedAgain() { // INV-POL-1
    EndpointRecord former =
        world.await(world.attaching(2, world.order("blue", RESERVED))).granted().record();
    world.run(2_000);
    var backup = world.get(2).saved;
    var interfaces = List.copyOf(world.get(2).interfaces);
    world.network.cut(2);
    world.await(world.detaching(2, former.id())).granted();
    world.get(2).crash();
    world.run(1_000);
    world.network.heal();
    world.get(2).start();
    world.run(5_000);
    assertThat(plannedEndpoints()).contains(former.id());

    String next =
        world.await(world.attaching(2, world.order("blue", RESERVED))).granted().record().id();
    world.until("host 1 plans the new owner", () -> plannedEndpoints().contains(next));
    world.await(world.detaching(2, next)).granted();
    world.until("host 1 drops the new owner", () -> !plannedEndpoints().contains(next));
    assertThat(plannedEndpoints()).doesNotContain(former.id());

    // An agent on a restored disk publishes the same bytes that its peers still hold.
    world.get(2).crash();
    world.get(2).saved = backup;
    world.get(2).interfaces.addAll(interfaces);
    world.get(2).start();
    world.until("the endpoint returns", () -> plannedEndpoints().contains(former.id()));
  }

  private List<String> plannedEndpoints() {
    return world
        .get(1)
        .core()
        .controller(PlanController.class)
        .networks()
        .getFirst()
        .holders()
        .values()
        .stream()
        .map(holder -> holder.endpoint().id())
        .toList();
  }

  private Set<String> restored() {
    return world.get(1).core().controller(PlanController.class).inForce().policy().restored();
  }

  private List<InetAddress> unconfirmed() {
    DesiredState plan = world.get(1).core().controller(PlanController.class).inForce();
    return plan.policy().networks().getFirst().addresses().entrySet().stream()
        .filter(entry -> entry.getValue().groups().contains(FilterNetwork.UNCONFIRMED))
        .map(Map.Entry::getKey)
        .toList();
  }
}
