package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.TrafficInput;
import io.weft.overlay.agent.policy.PolicyController;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PolicyDirection;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** INV-POL-1 for the frames that wait for an on-demand tunnel from host 1 to host 2. */
@Tag("ci")
class TunnelOpeningTest {
  private final HostWorld world;
  private final SimHost sender;
  private final SimHost receiver;
  private final String endpointId;

  TunnelOpeningTest(@TempDir Path directory) {
    world = new HostWorld(3, directory);
    world.topology = new TopologyConfig(1, 30_000);
    world.grown(3).until("all vote", () -> world.voters().size() == 3);
    sender = world.get(1);
    receiver = world.get(2);
    world.submit(1, CreateNetwork.named("blue"));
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
    endpointId = world.attached(1, "blue").record().id();
    world.attached(2, "blue");
    world.run(45_000);
    assertThat(sends()).isFalse();
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aCurrentPeerIsNotKeptWaiting() {
    demand();
    world.run(1_000);
    assertThat(sends()).isTrue();
    world.until("the checks end", () -> !checksRemotely(sender) && !checksRemotely(receiver));
  }

  @Test
  void aStalePeerGetsNoKeyUntilTheUncheckedFramesHaveExpired() {
    setStale(true);
    demand();
    world.run(DesiredForwarding.HOLD_MILLIS);
    assertThat(sends()).isFalse();
    assertThat(checksRemotely(receiver))
        .as("the held frames may be meant for a former owner")
        .isTrue();
    world.run(2_000);
    assertThat(sends()).isTrue();
    assertThat(checksRemotely(sender)).isTrue();
  }

  @Test
  void aDetachedSenderStillNeedsAConfirmation() {
    setStale(true);
    demand();
    world.await(world.detaching(1, endpointId)).granted();
    world.run(2_000);
    assertThat(sends()).isFalse();
    setStale(false);
    world.run(3_000);
    assertThat(sends()).isTrue();
  }

  @Test
  void aDetachedSendersFramesWaitWhileThePeerHasInheritedRules() {
    receiver.crash();
    receiver.start();
    world.run(3_000);
    assertThat(sends()).isFalse();
    setStale(true);
    demand();
    world.await(world.detaching(1, endpointId)).granted();
    setStale(false);
    world.run(1_000);
    assertThat(receiver.plan.settled().byDefault()).isFalse();
    assertThat(sends()).isFalse();
    world.until("the tunnel opens", this::sends);
  }

  @Test
  void aSilentPeerCountsOnlyIfItMayHaveKeys() {
    receiver.crash();
    world.run(30_000);
    assertThat(checksRemotely(sender)).isFalse();
    sender.restart();
    world.run(2_000);
    assertThat(checksRemotely(sender)).isTrue();
  }

  private void demand() {
    sender.put(new TrafficInput.Demand(receiver.address.ip()));
  }

  private void setStale(boolean stale) {
    receiver.put(new PolicyController.Enforcement(List.of(), stale, Optional.empty()));
  }

  private boolean sends() {
    return sender.plan.tunnels().stream()
        .anyMatch(
            tunnel -> tunnel.peer().equals(receiver.address.ip()) && tunnel.outbound() != null);
  }

  private static boolean checksRemotely(SimHost host) {
    return host.plan.policy().networks().getFirst().addresses().values().stream()
        .anyMatch(owner -> owner.groups().contains(FilterNetwork.UNCONFIRMED));
  }
}
