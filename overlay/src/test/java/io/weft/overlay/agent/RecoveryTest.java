package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.MemberState;
import io.weft.gossip.transport.Channel;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.endpoints.LeaseRecovery;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.StateSnapshot;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.atomix.EngineConfig;
import io.weft.overlay.registry.atomix.EpochFounder;
import io.weft.overlay.registry.atomix.EpochLogs;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.security.custody.CaCustody;
import io.weft.security.identity.ClusterCa;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The registry goes on from one host's copy; old voters come back with old data. */
@Tag("ci")
class RecoveryTest {
  /** With a subnet of its own: the registry chooses none a short time after a recovery. */
  private static final CreateNetwork RED =
      new CreateNetwork("red", IpPrefix.parseSubnet("10.40.0.0/16"), null, 0, 0, 0);

  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(41, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  /** What the command does on a host whose agent is stopped, with a state of this host's choice. */
  private void recover(SimHost host, Blob state) throws Exception {
    recover(host, state, null);
  }

  private void recover(SimHost host, Blob state, @Nullable ClusterCa newCa) throws Exception {
    long index = java.util.Objects.requireNonNull(host.savedRegistry).index();
    long recoveryEpoch = RecoveryEpoch.after(index, 7);
    EpochLogs logs =
        new EpochLogs(
            new EngineConfig(host.engineDirectory, host.id, 1_000, 250, 5_000, 30_000, 1 << 20),
            world.clock.engineRuntime());
    RegistryState read = RegistryState.restore(state.toByteArray());
    Blob key = read.wrappedCaKey(host.id).orElse(Blob.EMPTY);
    RecoveryEpoch.NewCa replacement = null;
    if (newCa != null) {
      key = Blob.of(CaCustody.wrap(newCa, host.identity.certificate().getPublicKey()));
      replacement =
          new RecoveryEpoch.NewCa(
              read.caCertificate().orElseThrow(), Blob.of(newCa.certificate().getEncoded()));
      host.identity = host.identity.believing(newCa.certificate());
    }
    try (EpochFounder founder = new EpochFounder(logs, recoveryEpoch, world.clock.random())) {
      var founded =
          founder.found(
              new RecoveryEpoch(
                  recoveryEpoch,
                  host.id,
                  host.identity.name(),
                  key,
                  read.gossipEpochs(),
                  new TreeSet<>(),
                  replacement,
                  false),
              state.toByteArray());
      world.until("the new epoch's log is written", founded::isDone);
      host.savedRegistry =
          new HostOptions.SavedRegistry(founded.join().index(), Blob.of(founded.join().state()));
    }
    logs.begin(recoveryEpoch);
  }

  @Test
  void aWorkerThatTheBackupLacksDoesNotReturnAsAnAdmin() throws Exception {
    SimHost admin = world.founded().get(1);
    SimHost listed = world.joined(2, 1, Grant.WORKER);
    Blob backup = Blob.of(admin.registry().snapshot());
    SimHost lost = world.joined(3, 1, Grant.WORKER);
    world.run(5_000);
    admin.crash();
    recover(admin, backup);
    admin.restart();
    world.until("the listed worker follows", () -> listed.registry().recoveryEpoch() > 0);
    world.until(
        "the other is refused",
        () ->
            admin.events.stream()
                .anyMatch(e -> e.cause().contains("without a token requires the admin role")));
    assertThat(admin.registry().grant(listed.id)).contains(Grant.WORKER);
    assertThat(admin.registry().host(lost.id)).isEmpty();

    assertThat(world.ask(3, 1, world.token(1, 1, Grant.WORKER)).getError()).isEmpty();
    assertThat(admin.registry().grant(lost.id)).contains(Grant.WORKER);
  }

  private static Blob copy(SimHost host) {
    return java.util.Objects.requireNonNull(host.savedRegistry).state();
  }

  private void sameRegistryEverywhere() {
    world.until(
        "all have one registry",
        () ->
            world.live().stream().map(h -> h.registry().stateHash()).distinct().count() == 1
                && world.live().stream().allMatch(h -> h.registry().recoveryEpoch() > 0));
  }

  @Test
  void theLastOfThreeVotersGoesOnAndAnOldVoterThatComesBackFollowsItINVRAFT1() throws Exception {
    world.grown(3);
    world.submit(1, CreateNetwork.named("blue"));
    LocalEndpoint one = world.attached(1, "blue");
    LocalEndpoint three = world.attached(3, "blue");
    world.until("3 reaches 1", () -> world.get(3).reachable().size() == 1);
    world.run(2_000);
    for (int host = 1; host <= 3; host++) {
      world.get(host).crash();
    }

    recover(world.get(3), copy(world.get(3)));
    world.get(3).restart();
    world.until("3 leads", () -> world.get(3).core().registryRole().equals("leader"));
    world.submit(3, RED);
    world.joined(4, 3);
    world.joined(5, 3);
    world.until("there are three voters", () -> world.voters().size() == 3);
    assertThat(world.get(4).registry().networks())
        .extracting(n -> n.name())
        .contains("blue", "red");

    world.get(1).restart();
    world.get(2).restart(); // together they would be a majority of the voters that they know of
    sameRegistryEverywhere();
    assertThat(world.get(1).registry().network("red")).isPresent();
    assertThat(world.get(3).core().localEndpoints()).containsExactly(three);
    assertThat(world.get(1).core().localEndpoints()).containsExactly(one);
    world.until("3 reaches 1 again", () -> world.get(3).reachable().size() == 1);
    assertThat(world.thrown).isEmpty();
  }

  @Test
  void aRestoredRegistryOverrulesLivingVotersAndHostsKeepTheirAddressesINVIPAM1() throws Exception {
    world.grown(3);
    world.submit(1, CreateNetwork.named("blue"));
    world.run(2_000);
    Blob backup = copy(world.get(3));
    LocalEndpoint one = world.attached(1, "blue"); // its lease is not in the backup
    world.joined(4, 1); // nor is this host
    LocalEndpoint four = world.attached(4, "blue");
    world.run(2_000);

    world.get(3).crash();
    recover(world.get(3), backup);
    world.get(3).restart();
    sameRegistryEverywhere();
    world.until("hosts 1 and 4 have their blocks again", () -> holds(1, one) && holds(4, four));
    Answer<LocalEndpoint> refused = world.await(world.attaching(3, world.order("blue")));
    assertThat(refused.refusal().message()).contains("recovered a short time ago");
    assertThat(world.thrown).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void endpointsInABlockThatWasSplitSinceTheBackupSurvive(boolean backupHasTheBlock)
      throws Exception {
    world.grown(3);
    world.submit(
        1, new CreateNetwork("blue", IpPrefix.parseSubnet("10.40.0.0/28"), null, 0, 0, 28));
    world.run(2_000);
    Blob early = copy(world.get(3));
    LocalEndpoint one = world.attached(1, "blue");
    world.run(2_000);
    Blob backup = backupHasTheBlock ? copy(world.get(3)) : early;
    LocalEndpoint two = world.attached(2, "blue");
    LocalEndpoint three = world.attached(3, "blue");
    world.run(2_000);
    world.get(3).crash();
    recover(world.get(3), backup);
    world.get(3).restart();
    sameRegistryEverywhere();

    world.until("each holds its address", () -> holds(1, one) && holds(2, two) && holds(3, three));
    world.run(HostWorld.QUARANTINE_MILLIS);
    assertThat(world.live()).allMatch(host -> host.core().localEndpoints().size() == 1);
    assertThat(world.thrown).isEmpty();
  }

  @Test
  void anIpRangeAndItsEndpointsSurviveARestore() throws Exception {
    world.grown(3);
    AddressRanges ranges =
        new AddressRanges(
            IpPrefix.parseSubnet("10.40.8.0/29"),
            IpPrefix.parseSubnet("fd00:4::800/125"),
            List.of(
                new AddressRanges.Auxiliary("nas", IpAddress.parse("10.40.8.2")),
                new AddressRanges.Auxiliary("nas", IpAddress.parse("fd00:4::801"))));
    world.submit(
        1,
        new CreateNetwork("blue", RED.subnet(), IpPrefix.parseSubnet("fd00:4::/64"), 0, 0, 0)
            .withRanges(ranges));
    world.run(2_000);
    LocalEndpoint one = world.attached(1, "blue");
    world.run(2_000);
    Blob backup = copy(world.get(3));
    List<LocalEndpoint> later = Stream.generate(() -> world.attached(2, "blue")).limit(5).toList();
    LocalEndpoint fixed =
        world.await(world.attaching(3, world.order("blue", "10.40.0.10"))).granted();
    world.run(2_000);
    world.get(3).crash();
    recover(world.get(3), backup);
    world.get(3).restart();
    sameRegistryEverywhere();

    world.until(
        "each holds its addresses",
        () -> holds(1, one) && holds(3, fixed) && later.stream().allMatch(e -> holds(2, e)));
    world.run(HostWorld.QUARANTINE_MILLIS);
    assertThat(world.get(2).registry().network("blue").orElseThrow().ranges()).isEqualTo(ranges);
    assertThat(world.live()).noneMatch(host -> host.saw("endpoint-given-up"));
    assertThat(world.thrown).isEmpty();
  }

  private record Backup(Blob state, LocalEndpoint former) {}

  /** By the backup a block is 3's, which was removed since; now 1 has it. */
  private Backup beforeABlockWentOn() {
    world.grown(2).joinedAsEphemeral(3);
    world.submit(1, CreateNetwork.named("blue"));
    world.until("it is known", () -> world.get(3).registry().network("blue").isPresent());
    LocalEndpoint three = world.attached(3, "blue");
    world.run(2_000);
    Backup backup = new Backup(copy(world.get(2)), three);
    world.get(3).crash();
    Answer<CommandResult.Answer> removed = new Answer<>();
    world.until("it is found dead", () -> isFailed(3));
    world.get(1).put(new HostInput.RemoveHost(world.get(3).id, removed));
    world.await(removed).granted();
    world.run(HostWorld.QUARANTINE_MILLIS + 1_000);
    assertThat(world.attached(1, "blue").record().ips()).isEqualTo(three.record().ips());
    return backup;
  }

  /**
   * A block that went from a removed host to another since the backup goes back, and so do they.
   */
  @Test
  void hostDropsItsEndpointIfTheRestoredRegistryReassignsItsBlock_INV_IPAM_1() throws Exception {
    Backup backup = beforeABlockWentOn();
    LocalEndpoint three = backup.former();
    world.get(2).crash();
    recover(world.get(2), backup.state());
    world.get(2).restart();
    world.until("it is given up", () -> world.get(1).saw("endpoint-given-up"));
    assertThat(world.get(2).saw("lease-conflict")).isTrue();
    assertThat(world.get(1).core().localEndpoints()).isEmpty();
    assertThat(world.get(1).saved.endpoints()).isEmpty();
    world.get(3).restart();
    sameRegistryEverywhere();
    world.run(5_000);
    assertThat(world.get(3).core().localEndpoints()).containsExactly(three);
    assertThat(
            world.get(2).registry().leases().stream()
                .filter(l -> l.state() == LeaseState.LEASED)
                .map(Lease::holder))
        .containsExactly(world.get(3).id);
  }

  /** Until the interface is gone the block is in use, and the registry has said no already. */
  @Test
  void refusedRequestIsRetriedAfterADelay() throws Exception {
    Backup backup = beforeABlockWentOn();
    world.get(1).wirerStuck = true;
    world.get(2).crash();
    recover(world.get(2), backup.state());
    world.get(2).restart();
    world.until("it is given up", () -> world.get(1).saw("endpoint-given-up"));
    world.get(2).events.clear();
    world.run(4 * LeaseRecovery.RETRY_MILLIS);
    assertThat(world.get(2).events)
        .filteredOn(e -> e.type().equals("lease-conflict"))
        .hasSizeBetween(1, 12);
  }

  /** By the restored registry it is removed, and nobody has its block. */
  @Test
  void hostThatRejoinedAfterTheBackupKeepsItsEndpoints_INV_IPAM_1() throws Exception {
    world.grown(2).joinedAsEphemeral(3);
    world.submit(1, CreateNetwork.named("blue"));
    world.get(3).crash();
    world.until("it is found dead", () -> isFailed(3));
    Answer<CommandResult.Answer> removed = new Answer<>();
    world.get(1).put(new HostInput.RemoveHost(world.get(3).id, removed));
    world.await(removed).granted();
    world.run(2_000);
    Blob backup = copy(world.get(1));
    world.get(3).restart();
    world.until("it knows the network", () -> world.get(3).registry().network("blue").isPresent());
    LocalEndpoint three = world.attached(3, "blue");
    world.run(2_000);

    world.get(1).crash();
    recover(world.get(1), backup);
    world.get(1).restart();
    sameRegistryEverywhere();
    world.until("3 has its block again", () -> holds(3, three));
    assertThat(world.get(3).core().localEndpoints()).hasSize(1);
    assertThat(world.get(3).saw("endpoint-given-up")).isFalse();
  }

  /** The registry says that 1 has it, which gives it back; 3 is not to lose it meanwhile. */
  @Test
  void aReservedAddressThatWentOnSinceTheBackupStaysWhereItIsINVIPAM1() throws Exception {
    world.grown(3);
    world.submit(1, RED.reserving(IpPrefix.parseSubnet("10.40.255.0/24")));
    world.until("it is known", () -> world.get(3).registry().network("red").isPresent());
    LocalEndpoint former =
        world.await(world.attaching(1, world.order("red", "10.40.255.7"))).granted();
    world.run(2_000);
    Blob backup = copy(world.get(2));
    world.await(world.detaching(1, former.record().id())).granted();
    LocalEndpoint now =
        world.await(world.attaching(3, world.order("red", "10.40.255.7"))).granted();
    LocalEndpoint ordinary = world.attached(3, "red");

    world.get(2).crash();
    recover(world.get(2), backup);
    world.get(2).restart();
    world.until("3 has both again", () -> inNewEpoch(3) && holds(3, now) && holds(3, ordinary));
    assertThat(world.get(3).core().localEndpoints()).hasSize(2);
    assertThat(world.get(3).saw("endpoint-given-up")).isFalse();
    assertThat(world.thrown).isEmpty();
  }

  private boolean inNewEpoch(int host) {
    return world.get(host).registry().recoveryEpoch() > 0;
  }

  /** What is not told before the registry has rested is given to others. */
  @Test
  void leasesOfManyNetworksAreToldOfAtOnceINVIPAM1() throws Exception {
    world.grown(3);
    for (int i = 0; i < 12; i++) {
      world.submit(1, CreateNetwork.named("n" + i));
    }
    world.run(2_000);
    Blob backup = copy(world.get(2));
    List<LocalEndpoint> attached = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      attached.add(world.attached(3, "n" + i));
    }
    world.get(2).crash();
    recover(world.get(2), backup);
    world.get(2).restart();
    world.until("3 hears of it", () -> inNewEpoch(3));
    assertThat(
            world.clock.runUntil(
                () -> attached.stream().allMatch(e -> holds(3, e)), LeaseRecovery.LOOK_MILLIS / 2))
        .isTrue();
  }

  private boolean isFailed(int host) {
    return world.get(1).core().members().stream()
        .anyMatch(m -> m.id().equals(world.get(host).id) && m.state() == MemberState.FAILED);
  }

  private boolean holds(int host, LocalEndpoint endpoint) {
    var address = IpAddress.of(endpoint.record().ips().getFirst());
    return world
        .get(3)
        .registry()
        .leaseAt(endpoint.record().networkId(), address)
        .filter(l -> l.state() == LeaseState.LEASED)
        .map(Lease::holder)
        .filter(world.get(host).id::equals)
        .isPresent();
  }

  @Test
  void livingVotersDoNotGiveInToARecoveryThatTheCaHasNotSignedINVSEC4() throws Exception {
    world.grown(4);
    world.submit(1, CreateNetwork.named("blue"));
    world.run(2_000);
    SimHost client =
        world.live().stream()
            .filter(h -> h.core().registryRole().equals("client"))
            .findFirst()
            .orElseThrow();
    client.crash();
    recover(client, copy(client));
    client.restart();
    SimHost voter = world.live().stream().filter(h -> h != client).findFirst().orElseThrow();
    world.until("a voter refuses it", () -> voter.saw("registry-refused"));
    CommandResult.Answer made = world.submit(voter.number, CreateNetwork.named("red"));
    assertThat(made).isInstanceOf(CommandResult.NetworkAnswer.class);
    assertThat(voter.registry().recoveryEpoch()).isZero();
  }

  @Test
  void nonVoterFollowsAnUnsignedRecoveryOnlyOnOperatorRequest_INV_SEC_4() throws Exception {
    world.grown(5);
    world.run(2_000);
    List<SimHost> clients =
        world.live().stream().filter(h -> h.core().registryRole().equals("client")).toList();
    assertThat(clients).hasSize(2);
    SimHost recovered = clients.getFirst();
    SimHost other = clients.getLast();
    world.live().forEach(SimHost::crash);
    recover(recovered, copy(recovered));
    recovered.restart();
    other.restart();
    world.until("it is refused", () -> other.saw("registry-refused"));
    world.run(30_000);
    assertThat(other.registry().recoveryEpoch()).isZero();
    assertThat(other.events).filteredOn(e -> e.type().equals("registry-refused")).hasSize(1);

    other.crash();
    other.savedRegistry = recovered.savedRegistry; // 'weft registry follow'
    other.restart();
    world.submit(recovered.number, RED);
    world.until("it follows", () -> other.registry().network("red").isPresent());
  }

  @Test
  void snapshotOfALaterRecoveryEpochNeedsTheCaSignature_INV_SEC_4() {
    world.founded().joined(2, 1);
    long index = RecoveryEpoch.after(0, 5) + 1;
    byte[] state = world.get(1).registry().snapshot();
    world.submit(1, CreateNetwork.named("forged"));
    byte[] forged = world.get(1).registry().snapshot();
    byte[] proof = Keys.CA.vouch(RecoveryEpoch.statement(index, state));
    tell(index, forged, proof);
    tell(index + 1, state, proof);
    tell(index, state, new byte[0]);
    world.run(1_000);
    assertThat(world.get(2).core().registryIndex()).isLessThan(index);

    tell(index, state, proof);
    world.until("it is taken", () -> world.get(2).core().registryIndex() == index);
  }

  /** The index says that nothing needs to be proven, the state that the log is void. */
  @Test
  void snapshotWhoseRecoveryEpochExceedsItsIndexIsRejected_INV_SEC_4() throws Exception {
    world.founded().joined(2, 1);
    long recoveryEpoch = RecoveryEpoch.after(0, 5);
    RegistryState forged = new RegistryState();
    long index = recoveryEpoch;
    for (var part :
        new RecoveryEpoch(
                recoveryEpoch,
                world.get(1).id,
                "1",
                Blob.EMPTY,
                world.get(1).registry().gossipEpochs(),
                new TreeSet<>())
            .begin(world.get(1).registry().snapshot())) {
      index++;
      forged.apply(
          index, 1, RegistryCodec.encode(ByteBuffer.allocate(16).putLong(index).array(), part));
    }
    assertThat(forged.recoveryEpoch()).isEqualTo(recoveryEpoch);
    tell(world.get(2).core().registryIndex() + 1, forged.snapshot(), new byte[0]);
    world.until("it is refused", () -> world.get(2).saw("registry-refused"));
    assertThat(world.get(2).registry().recoveryEpoch()).isZero();
  }

  /** The host that was recovered has no key, and nobody could join it (INV-MEM-5). */
  @Test
  void caKeyHolderSendsItToALeaderWithoutIt() throws Exception {
    world.grown(4);
    world.run(2_000);
    SimHost client =
        world.live().stream()
            .filter(h -> h.core().registryRole().equals("client"))
            .findFirst()
            .orElseThrow();
    List<SimHost> holders = world.live().stream().filter(h -> h != client).toList();
    world.live().forEach(SimHost::crash);
    recover(client, copy(client));
    client.restart();
    world.until("it leads", () -> client.core().registryRole().equals("leader"));
    assertThat(client.registry().wrappedCaKey(client.id)).isEmpty();
    for (SimHost holder : holders) {
      holder.savedRegistry = client.savedRegistry; // 'weft registry follow'
      holder.restart();
    }
    world.until(
        "the leader has the key", () -> client.registry().wrappedCaKey(client.id).isPresent());
    world.joined(5, client.number);
  }

  @Test
  void theStandbyRecoversAndTheReturningVoterFollows() throws Exception {
    world.grown(2).run(5_000);
    world.live().forEach(SimHost::crash);
    recover(world.get(2), copy(world.get(2)));
    world.get(2).restart();
    world.until("2 leads", () -> world.leader() != null);
    world.get(1).restart();
    sameRegistryEverywhere();
    world.until("1 is the standby", () -> world.get(1).registry().isStandby(world.get(1).id));
    assertThat(world.joined(3, 1).identity.caCertificate()).isEqualTo(Keys.CA.certificate());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemberThatCreatesANewCaTakesOverNobodyINVSEC4(boolean votersAreLost) throws Exception {
    SimHost member = world.grown(3).joined(4, 1);
    world.joined(5, 1);
    world.run(2_000);
    if (votersAreLost) {
      world.voters().forEach(voter -> world.get(voter).crash());
    }
    member.crash();
    List<SimHost> others = world.live();
    ClusterCa newCa = ClusterCa.successor(Keys.CA.certificate(), Instant.EPOCH);
    recover(member, copy(member), newCa);
    member.restart();
    world.run(30_000);

    assertThat(member.identity.believed()).containsExactly(newCa.certificate());
    assertThat(others)
        .isNotEmpty()
        .allMatch(
            h -> h.registry().recoveryEpoch() == 0 && !h.identity.believes(newCa.fingerprint()));
    if (!votersAreLost) {
      assertThat(world.submit(5, RED)).isInstanceOf(CommandResult.NetworkAnswer.class);
    }
  }

  private void tell(long index, byte[] state, byte[] proof) {
    RegistryMessage message =
        RegistryMessage.newBuilder()
            .setSnapshot(
                StateSnapshot.newBuilder()
                    .setIndex(index)
                    .setState(ByteString.copyFrom(state))
                    .setProof(ByteString.copyFrom(proof)))
            .build();
    world.network.sendBetween(world.get(1), world.get(2), Channel.REGISTRY, message.toByteArray());
  }
}
