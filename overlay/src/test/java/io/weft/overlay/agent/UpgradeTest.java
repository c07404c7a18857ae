package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.transport.Channel;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.replication.StateHashCheck;
import io.weft.overlay.consensus.ReplicaHaltedException;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.proto.Snapshot;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.token.JoinToken;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feature levels and state hashes across hosts, with the real consensus engine. */
class UpgradeTest {
  private static final CreateNetwork INTERNAL =
      CreateNetwork.named("back").ofKind(NetworkKind.INTERNAL);

  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(46, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void restartAt(int level, int... hosts) {
    for (int number : hosts) {
      SimHost host = world.get(number);
      host.crash();
      host.featureLevel = level;
      host.restart();
      world.run(8_000);
    }
  }

  private void awaitLevel2() {
    world.until(
        "all are at level 2",
        () -> world.live().stream().allMatch(host -> host.registry().featureLevel() == 2));
  }

  private String gateError() {
    return world.await(world.begin(1, INTERNAL)).refusal().message();
  }

  private static boolean isHello(Channel channel, byte[] bytes) {
    return kind(channel, bytes) == RegistryMessage.BodyCase.HELLO;
  }

  private static RegistryMessage.BodyCase kind(Channel channel, byte[] bytes) {
    try {
      return channel == Channel.REGISTRY
          ? RegistryMessage.parseFrom(bytes).getBodyCase()
          : RegistryMessage.BodyCase.BODY_NOT_SET;
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aNewClusterStartsAtTheHighestLevelAndRefusesOlderJoiners() {
    world.founded();
    assertThat(world.get(1).registry().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
    JoinToken token = world.token(1, 1);
    byte[] old = HostWorld.request(3, token).toBuilder().clearFeatureLevel().build().toByteArray();
    assertThat(world.ask(1, old).getError()).contains("only level 1", "upgrade Weft");
    assertThat(world.ask(2, 1, token).getError()).as("the token is still unused").isEmpty();
  }

  @Test
  void aGatedRequestWaitsForTheGenesisEntry() {
    SimHost founder = world.add(1, HostWorld.identity(1));
    founder.founds = true;
    founder.start();
    assertThat(founder.registry().created()).isFalse();
    world.submit(1, INTERNAL.withDockerInterfaces(DockerInterfaces.TWO));
    assertThat(founder.registry().network("back").orElseThrow().dockerInterfaces())
        .isEqualTo(DockerInterfaces.TWO);
  }

  @Test
  void aGatedRequestOnANewHostWaitsForTheRegistryUntilItsTimeout() {
    world.founded();
    world.network.filter = (_, _, channel, _) -> channel != Channel.REGISTRY;
    world.admit(2, world.ask(2, 1, world.token(1, 1)));
    assertThat(world.await(world.begin(2, INTERNAL)).refusal().message())
        .contains("nothing was changed", "has not received the registry");

    world.network.filter = (_, _, _, _) -> true;
    world.get(2).crash();
    world.get(2).start();
    assertThat(world.get(2).registry().created()).isFalse();
    world.submit(2, INTERNAL);
    assertThat(world.get(1).registry().network("back")).isPresent();
  }

  @Test
  void theLevelRisesWithTheLastHost() {
    world.featureLevel = 1;
    world.grown(4);
    restartAt(2, 1, 2);
    assertThat(gateError()).contains("requires feature level 2").endsWith("on host-3, host-4");

    // An upgraded host that is down may come back with the old build.
    world.get(2).crash();
    restartAt(2, 4, 3);
    assertThat(gateError()).endsWith("unreachable host-2");
    restartAt(1, 2);
    assertThat(gateError()).endsWith("on host-2");

    restartAt(2, 2);
    awaitLevel2();
    world.submit(4, INTERNAL);
    IpAddress address = IpAddress.parse("10.32.9.9");
    assertThat(
            world
                .await(
                    world.begin(
                        4, new LeaseCommands.LeaseBlockAt("back", world.get(1).id, address)))
                .refusal()
                .message())
        .contains("LeaseBlockAt");
    world.submit(4, new LeaseCommands.LeaseBlockAt("back", world.get(4).id, address));
  }

  @Test
  void anOldVoterThatReturnsReceivesNothingUntilItIsUpgraded() {
    world.featureLevel = 1;
    world.grown(3);
    restartAt(2, 1, 2);
    SimHost old = world.get(3);
    old.crash();
    world.run(20_000);
    world.submit(1, new HostCommands.FenceHost(old.id));
    awaitLevel2();
    world.submit(1, INTERNAL);

    List<Channel> leaked = new ArrayList<>();
    world.network.filter =
        (from, to, channel, bytes) -> {
          if (to == 3 && !isHello(channel, bytes)) {
            leaked.add(channel);
          }
          return from != 3 || !isHello(channel, bytes); // a level 1 build sends none
        };
    old.restart();
    world.run(60_000);
    assertThat(leaked).isEmpty();
    assertThat(old.saw("upgrade-required")).isTrue();
    assertThat(world.get(1).events)
        .filteredOn(event -> event.type().equals("host-outdated"))
        .extracting(HostEvent::subject)
        .containsExactly("host-3");
    assertThat(world.get(1).core().members())
        .noneMatch(member -> member.id().equals(old.id) && member.present());

    world.network.filter = (from, to, channel, bytes) -> true;
    restartAt(2, 3);
    world.until("it votes again", () -> world.voters().size() == 3);
    world.attached(3, "back");
  }

  @Test
  void aVoterStopsAtAnEntryOfANewerBuildAlsoAfterARestart() {
    SimHost host = world.founded().get(1);
    long index = host.core().registryIndex();
    world.begin(1, RaiseFeatureLevel.to(FeatureLevel.SUPPORTED + 1, host.registry()));
    world.begin(1, CreateNetwork.named("later"));
    for (int start = 0; start < 2; start++) {
      world.until("the engine stops", () -> host.engineFailure != null);
      assertThat(host.engineFailure).contains("upgrade Weft");
      assertThat(host.core().registryIndex()).isEqualTo(index);
      host.engineFailure = null;
      host.restart();
    }
  }

  @Test
  void aNonVoterStopsAtAnEntryOrSnapshotOfANewerBuild() throws Exception {
    SimHost host = world.grown(2).get(2);
    HostCore core = host.core();
    long index = core.registryIndex();
    int newer = FeatureLevel.SUPPORTED + 1;
    byte[] entry = RegistryCodec.encode(new byte[16], RaiseFeatureLevel.to(newer, host.registry()));
    byte[] snapshot =
        Snapshot.parseFrom(host.registry().snapshot()).toBuilder()
            .setFeatureLevel(newer)
            .build()
            .toByteArray();
    for (HostInput input :
        List.of(
            new HostInput.Committed(index + 1, 0, entry),
            new HostInput.Restored(index + 1, snapshot))) {
      assertThatThrownBy(
              () -> core.step(world.clock.nowNanos(), input, new ModelEffects(host, core)))
          .isInstanceOf(ReplicaHaltedException.class);
      assertThat(core.registryIndex()).isEqualTo(index);
    }
  }

  private SimHost divergedHost() throws Exception {
    SimHost host = world.grown(2).get(2);
    world.submit(2, INTERNAL);
    world.run(2 * StateHashCheck.PUBLISH_MILLIS);
    assertThat(host.core().registryDiverged()).isFalse();
    Snapshot.Builder forked = Snapshot.parseFrom(host.registry().snapshot()).toBuilder();
    forked.getNetworksBuilder(0).clearKind();
    host.savedRegistry =
        new HostOptions.SavedRegistry(
            host.core().registryIndex(), Blob.of(forked.build().toByteArray()));
    host.restart();
    return host;
  }

  @Test
  void anIdleReplicaThatDivergedRaisesOneAlarm() throws Exception {
    SimHost host = divergedHost();
    world.run(3 * StateHashCheck.PUBLISH_MILLIS);
    assertThat(host.core().registryDiverged()).isTrue();
    assertThat(host.events)
        .filteredOn(event -> event.type().equals("registry-diverged"))
        .hasSize(1);
  }

  @Test
  void aLaggingReplicaIsComparedAtTheCheckpoint() throws Exception {
    SimHost host = divergedHost();
    world.submit(2, new ClusterCommands.Barrier()); // the first entry of its minute
    assertThat(host.core().registryDiverged()).isFalse();
    world.network.filter =
        (from, to, channel, bytes) -> kind(channel, bytes) != RegistryMessage.BodyCase.ENTRIES;
    world.submit(1, CreateNetwork.named("unseen"));
    world.until("the alarm is raised", () -> host.core().registryDiverged());
    assertThat(host.registry().network("unseen")).isEmpty();
  }
}
