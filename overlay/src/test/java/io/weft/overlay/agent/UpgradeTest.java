package io.weft.overlay.agent;

import static io.weft.overlay.registry.state.FeatureLevel.OLDEST;
import static io.weft.overlay.registry.state.FeatureLevel.SUPPORTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.replication.StateHashCheck;
import io.weft.overlay.agent.replication.UpgradeBlockers;
import io.weft.overlay.consensus.ReplicaHaltedException;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.proto.Snapshot;
import io.weft.security.token.JoinToken;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  private void awaitLevel(int level) {
    world.until(
        "all are at level " + level,
        () -> world.live().stream().allMatch(host -> host.registry().featureLevel() == level));
  }

  private String remedy() {
    assertThat(world.get(1).registry().featureLevel()).isEqualTo(OLDEST);
    UpgradeBlockers blockers = world.get(1).core().upgradeBlockers(SUPPORTED);
    return "outdated %s, unreachable %s".formatted(blockers.outdated(), blockers.unreachable());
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
    assertThat(world.get(1).registry().featureLevel()).isEqualTo(SUPPORTED);
    JoinToken token = world.token(1, 1);
    var request = HostWorld.request(3, token).toBuilder();
    assertThat(world.ask(1, request.setFeatureLevel(OLDEST).build().toByteArray()).getError())
        .contains("only level " + OLDEST, "upgrade Weft on it");
    assertThat(world.ask(1, request.clearFeatureLevel().build().toByteArray()).getError())
        .contains("only level 1", "full stop");
    assertThat(world.ask(2, 1, token).getError()).as("the token is still unused").isEmpty();
  }

  @Test
  void aRequestWaitsForTheGenesisEntry() {
    SimHost founder = world.add(1, Keys.identity(1));
    founder.founds = true;
    founder.start();
    assertThat(founder.registry().created()).isFalse();
    world.submit(
        1,
        INTERNAL.withSettings(
            INTERNAL.settings().with(NetworkSetting.DOCKER_INTERFACES, DockerInterfaces.TWO)));
    assertThat(founder.registry().network("back").orElseThrow().dockerInterfaces())
        .isEqualTo(DockerInterfaces.TWO);
  }

  @Test
  void theLevelRisesWithTheLastHost() {
    world.featureLevel = OLDEST;
    world.grown(4);
    restartAt(SUPPORTED, 1, 2);
    assertThat(remedy()).isEqualTo("outdated [host-3, host-4], unreachable []");

    // An upgraded host that is down may come back with the old build.
    world.get(2).crash();
    restartAt(SUPPORTED, 4, 3);
    assertThat(remedy()).isEqualTo("outdated [], unreachable [host-2]");
    restartAt(OLDEST, 2);
    assertThat(remedy()).isEqualTo("outdated [host-2], unreachable []");
    world.submit(2, INTERNAL);
    assertThat(world.live()).allMatch(host -> host.problems().isEmpty());

    restartAt(SUPPORTED, 2);
    awaitLevel(SUPPORTED);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void anOlderRegistryRisesToTheOldestLevelWithoutItsAbsentHosts(int level) {
    SimHost voter = world.foundedAt(level).get(1);
    world.commit(1, CreateNetwork.named("kept"));
    world.commit(1, new HostCommands.RegisterHost(Keys.identity(2).id(), "host-2"));
    assertThat(voter.problems()).contains("registry-outdated");
    assertThat(world.await(world.begin(1, CreateNetwork.named("early"))).refusal().message())
        .contains("nothing was changed", "feature level " + level);

    voter.featureLevel = SUPPORTED;
    voter.restart();
    world.submit(1, INTERNAL);

    world.run(5_000);
    assertThat(remedy()).isEqualTo("outdated [], unreachable [host-2]");
    assertThat(voter.problems()).doesNotContain("registry-outdated");
    assertThat(voter.registry().networks())
        .extracting(Network::name)
        .containsExactlyInAnyOrder("kept", "back");
  }

  @Test
  void aHostBeforeTheLastReleaseIsRefusedWithTheRemedy() {
    world.featureLevel = OLDEST;
    SimHost old = world.grown(2).get(2);
    old.crash();
    old.featureLevel = OLDEST - 1;
    old.savedRegistry = null;
    old.restart();
    world.run(30_000);

    assertThat(old.registry().created()).isFalse();
    assertThat(world.get(1).core().problems())
        .filteredOn(problem -> problem.code().equals("host-outdated"))
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).endsWith("host-2"))
        .satisfies(problem -> assertThat(problem.remedy()).contains("full stop", "weft down"));

    restartAt(OLDEST, 2);
    awaitLevel(OLDEST);
    assertThat(world.get(1).problems()).doesNotContain("host-outdated");
  }

  @Test
  void anOldEphemeralHostThatReturnsReceivesNothingUntilItIsUpgraded() {
    world.featureLevel = OLDEST;
    world.grown(2).joinedAs(3, Grant.WORKER.withEphemeralMillis(600_000));
    restartAt(SUPPORTED, 1, 2);
    SimHost old = world.get(3);
    old.crash();
    world.run(20_000);
    world.submit(1, new HostCommands.FenceHost(old.id));
    awaitLevel(SUPPORTED);
    world.submit(1, INTERNAL);

    List<Channel> leaked = new ArrayList<>();
    world.network.filter =
        (_, to, channel, bytes) -> {
          if (to == 3 && !isHello(channel, bytes)) {
            leaked.add(channel);
          }
          return true;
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
    restartAt(SUPPORTED, 3);
    world.until(
        "it is a member again",
        () ->
            world.get(3).registry().network("back").isPresent()
                && world.get(3).registry().active(old.id));
    world.attached(3, "back");
  }

  @Test
  void aVoterStopsAtAnEntryOfANewerBuildAlsoAfterARestart() {
    SimHost host = world.founded().get(1);
    long index = host.core().registryIndex();
    world.begin(1, RaiseFeatureLevel.to(SUPPORTED + 1, host.registry()));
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
    int newer = SUPPORTED + 1;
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
        (from, to, channel, bytes) ->
            kind(channel, bytes) != RegistryMessage.BodyCase.ENTRIES
                && kind(channel, bytes) != RegistryMessage.BodyCase.RPC;
    world.submit(1, CreateNetwork.named("unseen"));
    world.until("the alarm is raised", () -> host.core().registryDiverged());
    assertThat(host.registry().network("unseen")).isEmpty();
  }
}
