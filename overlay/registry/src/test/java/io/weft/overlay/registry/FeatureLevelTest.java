package io.weft.overlay.registry;

import static io.weft.overlay.registry.Commands.host;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.UnknownFieldSet;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.consensus.ReplicaHaltedException;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.hosts.HostCommands.RegisterHost;
import io.weft.overlay.registry.hosts.TokenCommands.CreateToken;
import io.weft.overlay.registry.hosts.TokenCommands.UseToken;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseBlockAt;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryMachine;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.NetworkCommands.UpdateNetwork;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.proto.Snapshot;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {
  private static final UnknownFieldSet UNKNOWN =
      UnknownFieldSet.newBuilder()
          .addField(999, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();
  private static final CreateNetwork POOL = CreateNetwork.named("a").ofKind(NetworkKind.POOL);

  private final Commands commands = Commands.cluster(2);

  private Snapshot.Builder snapshot() throws Exception {
    return Snapshot.parseFrom(commands.state.snapshot()).toBuilder();
  }

  private static Command.Builder command() {
    return Command.newBuilder().setIdempotencyKey(ByteString.copyFrom(Commands.key(99)));
  }

  @Test
  void releasedLevelsAreFrozen() {
    assertThat(Stream.of(Capability.values()).collect(groupingBy(Capability::level, counting())))
        .as("capabilities by level; a new one belongs to level %d", FeatureLevel.SUPPORTED)
        .containsAllEntriesOf(Map.of(1, 1L, 2, 8L, 3, 12L, 4, 5L, 5, 9L, 6, 8L, 7, 6L));
  }

  @Test
  void usedUpTokensMakeRoomFromLevel5() {
    commands.done(RaiseFeatureLevel.to(4, commands.state));
    for (int i = 0; i < RegistryLimits.MAX_TOKENS; i++) {
      commands.done(new CreateToken("t" + i, Commands.HASH, 50_000 + i, 1));
    }
    UseToken first = new UseToken("t8", Commands.HASH, host(8), "eight");
    UseToken second = new UseToken("t9", Commands.HASH, host(9), "nine");
    commands.done(first);
    commands.done(second);
    CreateToken extra = new CreateToken("a", Commands.HASH, 60_000, 1);
    assertThat(commands.refused(extra).code()).isEqualTo(RefusalCode.LIMIT);

    commands.done(RaiseFeatureLevel.to(5, commands.state));
    commands.done(extra);
    assertThat(commands.refused(first).code()).isEqualTo(RefusalCode.UNKNOWN);
    commands.done(second); // a retry
    commands.done(new CreateToken("b", Commands.HASH, 60_000, 1));
    assertThat(commands.refused(new CreateToken("c", Commands.HASH, 60_000, 1)).code())
        .isEqualTo(RefusalCode.LIMIT);
  }

  @Test
  void aNetworkKeepsTwoInterfacesUntilItIsSwitched() throws Exception {
    commands.done(RaiseFeatureLevel.to(4, commands.state));
    CreateNetwork old = CreateNetwork.named("old");
    RegistryCommand toOne = new UpdateNetwork("old", DockerInterfaces.ONE);
    for (RegistryCommand gated :
        List.of(
            toOne,
            old.withSettings(
                old.settings().with(NetworkSetting.DOCKER_INTERFACES, DockerInterfaces.AUTO)),
            new UpdateNetwork(
                "old",
                NetworkSettings.of(NetworkSetting.KIND, NetworkKind.INTERNAL)
                    .with(NetworkSetting.LABEL_SERVICES, true)),
            old.withSettings(NetworkSettings.NONE.parse(NetworkSetting.INGRESS_BANDWIDTH, "1M")),
            new UpdateNetwork(
                "old",
                NetworkSettings.NONE
                    .parse(NetworkSetting.EGRESS_BANDWIDTH, "1M")
                    .with(NetworkSetting.LABEL_SERVICES, true)))) {
      assertThat(commands.refused(gated).message()).contains("requires feature level 5");
    }
    commands.done(old);

    commands.done(RaiseFeatureLevel.to(5, commands.state));
    commands.done(CreateNetwork.named("new"));
    commands.done(new UpdateNetwork("old", true));
    assertThat(restored("new").dockerInterfaces()).isEqualTo(DockerInterfaces.AUTO);
    assertThat(restored("old").dockerInterfaces()).isEqualTo(DockerInterfaces.TWO);
    commands.done(toOne);
    assertThat(restored("old").dockerInterfaces()).isEqualTo(DockerInterfaces.ONE);
    assertThat(restored("old").labelServices()).isTrue();

    commands.done(POOL);
    assertThat(commands.refused(new UpdateNetwork("a", DockerInterfaces.ONE)).message())
        .contains("a pool provides no interfaces");
    assertThat(
            commands
                .refused(
                    new UpdateNetwork(
                        "a", NetworkSettings.of(NetworkSetting.KIND, NetworkKind.OVERLAY)))
                .message())
        .contains("cannot change from pool");
  }

  @Test
  void newNetworksHideDockersAddressFromLevel6() throws Exception {
    commands.done(RaiseFeatureLevel.to(5, commands.state));
    commands.done(CreateNetwork.named("old"));
    RegistryCommand hide = new UpdateNetwork("old", DockerInterfaces.HIDDEN);
    CreateNetwork limited =
        CreateNetwork.named("b")
            .withSettings(NetworkSettings.NONE.parse(NetworkSetting.INGRESS_BANDWIDTH, "1M"));
    for (RegistryCommand gated :
        List.of(
            hide,
            limited.withSettings(
                limited
                    .settings()
                    .with(NetworkSetting.DOCKER_INTERFACES, DockerInterfaces.HIDDEN)))) {
      assertThat(commands.refused(gated).message()).contains("requires feature level 6");
    }

    commands.done(RaiseFeatureLevel.to(6, commands.state));
    commands.done(CreateNetwork.named("new"));
    commands.done(POOL);
    assertThat(restored("new").dockerInterfaces()).isEqualTo(DockerInterfaces.HIDDEN);
    assertThat(restored("old").dockerInterfaces()).isEqualTo(DockerInterfaces.AUTO);
    commands.done(hide);
    assertThat(restored("old").dockerInterfaces()).isEqualTo(DockerInterfaces.HIDDEN);
  }

  @Test
  void level7MovesTwoAndAutoToTheRouter() throws Exception {
    commands.done(RaiseFeatureLevel.to(6, commands.state));
    for (DockerInterfaces mode : DockerInterfaces.values()) {
      commands.done(
          CreateNetwork.named(mode.text())
              .withSettings(NetworkSettings.of(NetworkSetting.DOCKER_INTERFACES, mode)));
    }
    assertThat(restored("auto").dockerInterfaces()).isEqualTo(DockerInterfaces.AUTO);

    commands.done(RaiseFeatureLevel.to(7, commands.state));
    for (String name : List.of("two", "auto", "hidden")) {
      assertThat(restored(name).dockerInterfaces()).as(name).isEqualTo(DockerInterfaces.HIDDEN);
    }
    assertThat(restored("one").dockerInterfaces()).isEqualTo(DockerInterfaces.ONE);
  }

  private Network restored(String name) throws Exception {
    return RegistryState.restore(commands.state.snapshot()).network(name).orElseThrow();
  }

  @Test
  void newFeaturesWaitForTheLevel() throws Exception {
    for (RegistryCommand gated :
        List.of(POOL, new LeaseBlockAt("a", host(1), IpAddress.parse("10.32.0.9")))) {
      assertThat(commands.refused(gated).message()).contains("requires feature level 2");
    }

    commands.done(RaiseFeatureLevel.to(2, commands.state));
    commands.done(POOL);
    commands.refused(RaiseFeatureLevel.to(1, commands.state));
    assertThat(snapshot().getFormatVersion()).isEqualTo(6);
    RegistryState restored = RegistryState.restore(commands.state.snapshot());
    assertThat(restored.featureLevel()).isEqualTo(2);
    assertThat(restored.network("a").map(Network::kind)).contains(NetworkKind.POOL);
  }

  @Test
  void aRaiseThatRacesWithAJoinHasTheEffectOfASkippedEntry() throws Exception {
    RegistryCommand raise = RaiseFeatureLevel.to(FeatureLevel.SUPPORTED + 1, commands.state);
    commands.done(new RegisterHost(host(3), "host3"));
    RegistryState skipping = RegistryState.restore(commands.state.snapshot());
    commands.refused(raise);
    skipping.apply(commands.index, commands.timeMillis, new byte[0]);
    assertThat(commands.state.snapshot()).isEqualTo(skipping.snapshot());
  }

  @Test
  void anUnknownCommandFieldValueOrLevelHaltsTheReplica() {
    Command.Builder source = command();
    source.getApplyPolicyBuilder().addAllowBuilder().setUnknownFields(UNKNOWN);
    Command.Builder kind = command();
    kind.getCreateNetworkBuilder().setName("a").setKindValue(99);
    byte[] before = commands.state.snapshot();
    for (byte[] entry :
        List.of(
            command().setUnknownFields(UNKNOWN).build().toByteArray(),
            source.build().toByteArray(),
            kind.build().toByteArray(),
            RegistryCodec.encode(
                Commands.key(99),
                RaiseFeatureLevel.to(FeatureLevel.SUPPORTED + 1, commands.state)))) {
      assertThatThrownBy(() -> commands.apply(entry))
          .isInstanceOf(ReplicaHaltedException.class)
          .hasMessageContaining("upgrade Weft");
      assertThat(commands.state.snapshot()).isEqualTo(before);
    }
  }

  @Test
  void aNewerSnapshotHaltsTheReplica() throws Exception {
    Snapshot.Builder nested = snapshot();
    nested.getHostsBuilder(0).setUnknownFields(UNKNOWN);
    for (Snapshot.Builder newer :
        List.of(
            nested,
            snapshot().setFormatVersion(99),
            snapshot().setFeatureLevel(FeatureLevel.SUPPORTED + 1))) {
      assertThatThrownBy(() -> new RegistryMachine().restore(newer.build().toByteArray()))
          .isInstanceOf(ReplicaHaltedException.class)
          .hasMessageContaining("upgrade Weft");
    }
  }

  @Test
  void theStateHashIgnoresTheWordingOfCachedResults() throws Exception {
    Snapshot.Builder other = snapshot();
    other.getRememberedBuilder(0).setResult(ByteString.copyFromUtf8("reworded"));
    assertThat(RegistryState.restore(other.build().toByteArray()).stateHash())
        .isEqualTo(commands.state.stateHash());
    other.getHostsBuilder(0).setName("renamed");
    assertThat(RegistryState.restore(other.build().toByteArray()).stateHash())
        .isNotEqualTo(commands.state.stateHash());
  }

  @Test
  void aSchemaChangeNeedsAGate() {
    var schema = Command.getDescriptor().getFile();
    int values = schema.getEnumTypes().stream().mapToInt(type -> type.getValues().size()).sum();
    assertThat(fields(schema.getMessageTypes()) + values)
        .as("registry.proto changed: override RegistryCommand.requirement, then update this count")
        .isEqualTo(397);
  }

  private static int fields(List<Descriptor> types) {
    return types.stream()
        .mapToInt(type -> type.getFields().size() + fields(type.getNestedTypes()))
        .sum();
  }
}
