package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.Placement;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.networks.NetworkCommands;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moved and restored hosts, after the start check has let them run (INV-IPAM-1). */
class InstanceTest {
  private static final long CLONE_BOUND_MILLIS = 30_000;

  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(67, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private SimHost startCopyOf(SimHost original, long epoch) {
    SimHost copy = world.add(9, original.identity);
    copy.savedRegistry = original.savedRegistry;
    copy.generation = original.generation + 10;
    copy.peers.addAll(original.peers);
    copy.instance =
        new Instance(Placement.UNKNOWN, Instance.State.RUNNING, epoch, original.address, epoch > 0);
    copy.start();
    return copy;
  }

  private SimHost secondHost() {
    world.grown(2).submit(1, NetworkCommands.CreateNetwork.named("blue"));
    world.run(2_000);
    world.attached(2, "blue");
    return world.get(2);
  }

  @Test
  void aPartitionedOldMachineStopsWithoutDisturbingTheNewOne() {
    SimHost old = secondHost();
    world.network.cut(2);
    world.run(20_000);
    SimHost moved = startCopyOf(old, 5);
    world.attached(9, "blue");
    world.run(5_000);
    long generation = moved.core().self().generation();
    world.network.heal();
    world.until("the old machine stops", () -> !old.isRunning());
    assertThat(old.instance.state()).isEqualTo(Instance.State.SUPERSEDED);
    assertThat(moved.core().self().generation()).isEqualTo(generation);
    world.network.breakLinks(1, 9);
    world.submit(9, NetworkCommands.CreateNetwork.named("red"));
  }

  @ParameterizedTest
  @Tag("ci")
  @CsvSource({"67,false", "68,false", "69,false", "70,false", "67,true", "68,true"})
  void anIndistinguishableCloneYieldsAddressesAndTunnels(long seed, boolean withWorker) {
    world.close();
    world = new HostWorld(seed, directory);
    SimHost original = secondHost();
    if (withWorker) {
      world.joined(3, 1, Grant.WORKER);
      world.run(5_000);
    }
    SimHost clone = startCopyOf(original, 0);
    clone.cloneYieldsByNanos = world.clock.nowNanos() + CLONE_BOUND_MILLIS * 1_000_000;
    original.cloneYieldsByNanos = clone.cloneYieldsByNanos;
    world.until("it yields", () -> clone.problems().contains("identity-conflict"));
    assertThat(world.await(world.attaching(9, world.order("blue"))).refusal().message())
        .contains("weft join");

    world.run(CLONE_BOUND_MILLIS);
    assertThat(world.clock.runUntil(() -> !tunnelWorks(1, 2) || !tunnelWorks(2, 1), 120_000))
        .as("the clone took the original's tunnel")
        .isFalse();

    original.crash();
    world.until("the clone takes over", () -> tunnelWorks(1, 9) && tunnelWorks(9, 1));
  }

  private boolean tunnelWorks(int from, int to) {
    var sender = ModelUnderlay.tunnel(world.get(from), world.get(to));
    var receiver = ModelUnderlay.tunnel(world.get(to), world.get(from));
    return sender != null
        && receiver != null
        && sender.outbound() != null
        && receiver.inbound().contains(sender.outbound());
  }

  @Test
  void aRestoredHostAllocatesOnlyAfterAQuorumResponds() {
    SimHost host = secondHost();
    host.crash();
    host.instance = new Instance(Placement.UNKNOWN, Instance.State.RUNNING, 0, null, true);
    world.network.cut(2);
    host.restart();
    assertThat(world.await(world.attaching(2, world.order("blue"))).refusal().message())
        .contains("restored");
    world.network.heal();
    world.until("it is confirmed", () -> !host.instance.restored());
    world.attached(2, "blue");
  }

  @Test
  void anUndetectedRestoreGivesUpWhatItAllocatedFromALostBlock() {
    SimHost host = secondHost();
    host.crash();
    host.saved = LocalState.NONE;
    // The host returned its block after the disk's snapshot was taken.
    Lease lease = world.get(1).registry().leases().getFirst();
    world.submit(
        1, new LeaseCommands.ReturnRange(host.id, lease.networkId(), lease.block(), lease.fence()));
    for (int i = 0; i <= RegistryReplica.MAX_KEPT_ENTRIES; i++) {
      world.submit(1, new ClusterCommands.Barrier()); // so that it catches up by snapshot
    }
    world.network.cut(2);
    host.restart();
    world.attached(2, "blue");
    world.network.heal();
    world.until("it notices", () -> host.saw("endpoint-given-up"));
    assertThat(host.core().localEndpoints()).isEmpty();
  }

  @Test
  void anOutdatedReplicaCatchesUpBeforeItAllocates() {
    SimHost host = secondHost();
    host.crash();
    world.submit(1, new NetworkCommands.RemoveNetwork("blue"));
    host.restart();
    assertThat(world.await(world.attaching(2, world.order("blue"))).refusal().message())
        .contains("no network");
  }
}
