package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.link.PeerLink;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.testing.CheapSigner;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.OwnerDelta;
import io.weft.gossip.wire.RecordItem;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.paths.proto.PathMessage;
import io.weft.overlay.agent.proto.Hello;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.GossipKeyring;
import io.weft.vxlan.desired.RelayEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker's limits as a peer. The simulator's rogue worker covers forged state. */
@Tag("ci")
class WorkerPeersTest {

  private HostWorld world;
  private SimHost admin;
  private SimHost worker;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(7, directory);

    world.grown(2);
    admin = world.get(1);

    worker = world.joined(3, 1, Grant.WORKER);
    world.run(5_000);
  }

  @AfterEach
  void stop() {
    world.close();
  }

  private long rejected(String cause) {
    return admin.core().rejected().getOrDefault(cause, 0L);
  }

  @Test
  void aHostKnowsAWorkerBeforeItHasTheRegistry() {
    world.network.filter = (_, to, channel, _) -> to != 4 || channel != Channel.REGISTRY;
    SimHost joiner = world.admit(4, world.ask(4, 1, world.token(1, 1)));
    world.run(100);

    PeerAccess access = joiner.core().controller(PeerAccess.class);
    assertThat(joiner.registry().created()).isFalse();
    assertThat(access.isWorker(worker.id)).isTrue();
    assertThat(access.isAdmin(admin.id)).isTrue();
    assertThat(CertifiedRole.of(joiner.identity.certificate())).isEmpty();
  }

  @Test
  void nobodyJoinsThroughAWorker() {
    assertThat(world.ask(4, 3, world.token(1, 1)).getError()).contains("join through an admin");
  }

  @Test
  void aRefusedRequestNamesTheRole() {
    Answer<byte[]> answer = new Answer<>();
    admin.put(
        new RpcController.Serve(
            RpcTopic.VERIFY,
            request -> admin.put(new RpcController.Respond(request, new byte[0]))));
    worker.put(new RpcController.Call(admin.id, RpcTopic.VERIFY, new byte[0], answer));

    assertThat(world.await(answer).refusal().message())
        .isEqualTo("sending 'verify' requires the admin role");
  }

  @Test
  void distinctRefusalsAreAuditedUpToALimit() {
    IntStream.range(0, 500)
        .forEach(i -> admin.put(new PeerAccess.Refused(worker.id, "action " + i)));
    world.run(10);

    assertThat(admin.events)
        .filteredOn(event -> event.type().equals("peer-refused"))
        .hasSize(Budget.AUDIT_ENTRIES.burst());
    assertThat(rejected("ROLE_REQUIRED")).isEqualTo(500);
  }

  @Test
  void aRollbackClaimRaisesAWarningAndStopsNothing() {
    worker.crash();
    admin.restart();
    var claim =
        Hello.newBuilder().setSupportedLevel(FeatureLevel.SUPPORTED).setRegistryIndex(9_999);
    admin.put(new HostInput.Accepted(9_001, worker.id, worker.address));
    admin.put(
        new HostInput.Message(
            9_001,
            Channel.REGISTRY,
            RegistryMessage.newBuilder().setHello(claim).build().toByteArray()));

    world.until("the leader warns", () -> admin.problems().contains("rollback-claimed"));
    assertThat(admin.instance.halted()).isFalse();
  }

  @Test
  void forgedSignaturesCostLittleAndBlockNoRecords() {
    SimHost owner = world.get(2);
    var item = new RecordItem("forged", 1_000, new byte[1], new byte[RecordSigner.SIGNATURE_BYTES]);
    var delta = new OwnerDelta(owner.id, owner.generation, 1, 1_000, 0, null, List.of(item), null);
    byte[] forged =
        new GossipCodec().encode(new Envelope(null, new Body.News(), List.of(), List.of(delta)));

    owner.put(
        new HostInput.ChangeLabels(new TreeMap<>(Map.of("zone", "b")), List.of(), new Answer<>()));
    for (int i = 0; i < 2_000; i++) {
      world.network.sendBetween(worker, admin, Channel.GOSSIP, forged);
      world.run(1);
    }

    assertThat(rejected("MALFORMED_FORGED"))
        .as("%s", admin.core().rejected())
        .isBetween(1L, 2L * Budget.FORGED_SIGNATURES.burst());
    assertThat(admin.core().members()).anyMatch(member -> member.labels().containsKey("zone"));
  }

  @Test
  void relayedControlTrafficIsLimited() {
    int kib = 512;
    byte[] packet =
        RelayPacket.newBuilder()
            .addAllPath(List.of(worker.id.prefix(), admin.id.prefix(), world.get(2).id.prefix()))
            .setPayload(ByteString.copyFrom(new byte[kib * 1024 - 100]))
            .build()
            .toByteArray();
    AtomicInteger forwarded = new AtomicInteger();
    world.network.filter =
        (from, _, channel, _) ->
            from != 1 || channel != Channel.RELAY || forwarded.incrementAndGet() < 0;
    for (int i = 0; i < 200; i++) {
      world.network.sendBetween(worker, admin, Channel.RELAY, packet);
    }
    world.run(10);

    assertThat(forwarded).hasValue(Budget.RELAYED_KIB.burst() / kib);
  }

  @Test
  void aWorkersFramesAreRelayedAtALimitedRate() {
    world.underlay.monitor();
    world.underlay.cut(2, 3);
    world.until(
        "host 1 relays",
        () ->
            world.underlay.walk(worker, world.get(2)).equals(List.of(1, 2))
                && world.underlay.walk(world.get(2), worker).equals(List.of(1, 3)));

    assertThat(Objects.requireNonNull(admin.applied).forwarding().relays())
        .extracting(RelayEntry::limit)
        .containsOnly(Optional.of(new RelayEntry.Limit(worker.id.hex(), 12_500_000)));
  }

  @Test
  void aHostThatMissedAPromotionFollowsTheNewVoter() {
    SimHost stale = world.joined(4, 1, Grant.WORKER);
    world.network.filter = (from, to, _, _) -> from != 1 || to != 4;
    world.submit(1, new HostCommands.SetGrant(worker.id, Grant.ADMIN));
    world.submit(
        1, new VoterCommands.SetVoterPolicy(new VoterPolicy(0, 600_000, List.of(worker.id))));
    world.network.filter =
        (from, to, channel, _) -> from == 3 || to != 4 || channel != Channel.REGISTRY;

    world.until("only the promoted host votes", () -> world.voters().equals(List.of(3)));
    world.until("the stale host catches up", () -> stale.registry().isAdmin(worker.id));
  }

  private static MemberItem claim(SimHost about, MemberState state) {
    Member m = about.core().self();
    return new MemberItem(
        m.id(), m.name(), m.address(), state, m.incarnation(), m.generation(), null);
  }

  private static byte[] gossip(@Nullable MemberItem sender, MemberItem... others) {
    return new GossipCodec()
        .encode(new Envelope(sender, new Body.News(), List.of(others), List.of()));
  }

  private MemberState stateOf(SimHost host, SimHost observer) {
    return observer.core().members().stream()
        .filter(m -> m.id().equals(host.id))
        .findAny()
        .orElseThrow()
        .state();
  }

  @ParameterizedTest
  @EnumSource(names = {"LEFT", "FAILED"})
  void falseClaimsCloseNoLinkOrTunnel(MemberState state) {
    world.joined(4, 1);
    world.until("three admins vote", () -> world.voters().size() == 3);
    world.run(5_000);
    List<SimHost> voters = List.of(admin, world.get(2), world.get(4));
    List<GossipKeyring> impostors =
        voters.stream()
            .map(v -> new GossipKeyring(Keys.CLUSTER, v.id, 99, worker.savedKeys))
            .toList();

    for (int i = 0; i < 150; i++) {
      MemberItem claim = claim(voters.get(i % 3), state);
      for (SimHost to : voters) {
        world.network.sendBetween(worker, to, Channel.GOSSIP, gossip(null, claim));
        world.network.datagram(worker, to.address, impostors.get(i % 3).seal(gossip(claim)));
      }
      for (int millis = 0; millis < 100; millis += 2) {
        world.run(2);
        voters.forEach(WorkerPeersTest::assertConnected);
      }
    }

    assertThat(voters).noneMatch(host -> host.saw("member-left") || host.saw("member-failed"));
    assertThat(world.leader()).isSameAs(admin);
  }

  private static void assertConnected(SimHost host) {
    assertThat(host.core().links()).hasSize(3).allMatch(PeerLink::up);
    assertThat(Objects.requireNonNull(host.plan).tunnels())
        .hasSize(3)
        .allMatch(tunnel -> tunnel.outbound() != null);
  }

  @Test
  void aLeaveOnTheHostsOwnLinkNeedsNoRegistry() {
    SimHost leaver = world.joined(4, 1, Grant.WORKER);
    world.run(2_000);
    world.network.filter = (_, to, channel, _) -> to != 3 || channel != Channel.REGISTRY;

    world.await(world.leaving(4));

    assertThat(worker.registry().active(leaver.id)).isTrue();
    assertThat(stateOf(leaver, worker)).isEqualTo(MemberState.LEFT);
  }

  @Test
  void aReportedLeaveCountsOnceTheRegistryConfirmsIt() {
    byte[] report = gossip(null, claim(worker, MemberState.LEFT));
    worker.crash();
    world.network.sendBetween(world.get(2), admin, Channel.GOSSIP, report);
    world.run(100);
    assertThat(stateOf(worker, admin)).isNotEqualTo(MemberState.LEFT);

    world.submit(1, new HostCommands.ReleaseHost(worker.id));
    world.run(admin.options().gossip().probeIntervalMillis());

    assertThat(stateOf(worker, admin)).isEqualTo(MemberState.LEFT);
  }

  @Test
  void aCrashIsDetectedDespiteAFalseLeave() {
    SimHost victim = world.get(2);
    world.network.sendBetween(
        worker, admin, Channel.GOSSIP, gossip(null, claim(victim, MemberState.LEFT)));
    victim.crash();
    world.run(10_000);

    assertThat(stateOf(victim, admin)).isEqualTo(MemberState.FAILED);
  }

  @Test
  void aDepartureThatTheRegistryLacksMovesNoVoter() {
    world.joined(4, 1);
    world.until("three admins vote", () -> world.voters().size() == 3);
    world.joined(5, 1);
    world.run(2_000);
    List<NodeId> voters = admin.registry().wantedVoters();
    SimHost voter = world.get(2);

    world.network.sendBetween(voter, admin, Channel.GOSSIP, gossip(claim(voter, MemberState.LEFT)));
    world.until("the leader believes it", () -> admin.saw("member-left"));
    voter.crash();
    world.run(5_000);

    assertThat(stateOf(voter, admin)).isEqualTo(MemberState.LEFT);
    assertThat(admin.registry().wantedVoters()).isEqualTo(voters);
  }

  @Test
  void aNatThatOnlyAWorkerReportsMovesNoVoter() {
    world.joined(4, 1);
    world.until("three admins vote", () -> world.voters().size() == 3);
    world.joined(5, 1);
    worker.crash();
    world.run(100);
    SimHost victim = world.get(2);
    var claim =
        Hello.newBuilder()
            .setSupportedLevel(FeatureLevel.SUPPORTED)
            .setObservedIp(ByteString.copyFrom(new byte[] {10, 9, 9, 9}));
    victim.put(new HostInput.Accepted(9_001, worker.id, worker.address));
    victim.put(
        new HostInput.Message(
            9_001,
            Channel.REGISTRY,
            RegistryMessage.newBuilder().setHello(claim).build().toByteArray()));
    world.run(10_000);

    assertThat(admin.core().reachability(victim.id).behindNat()).isTrue();
    assertThat(admin.registry().wantedVoters()).contains(victim.id);
  }

  @Test
  void anInventedMemberIsNoVoterAndHasASignatureBudget() {
    SimHost victim = world.get(2);
    NodeId id = new NodeId("66".repeat(NodeId.BYTES));
    CheapSigner signer = new CheapSigner(id);
    byte[] leader = RecordCodec.encode(Objects.requireNonNull(victim.core().host(admin.id)));
    var item =
        new RecordItem(
            HostRecord.KEY,
            1,
            leader,
            signer.sign(RecordItem.statement(id, 1, 1, HostRecord.KEY, leader)));
    var delta =
        new OwnerDelta(
            id, 1, 0, 1, 0, null, List.of(item), ByteString.copyFrom(signer.own().encoded()));
    var member =
        new MemberItem(id, "invented", ModelNetwork.address(66), MemberState.ALIVE, 0, 1, null);
    world.network.sendBetween(
        admin,
        victim,
        Channel.GOSSIP,
        new GossipCodec()
            .encode(new Envelope(null, new Body.News(), List.of(member), List.of(delta))));
    world.until("its record arrives", () -> victim.core().host(id) != null);

    assertThat(victim.core().voterRoles()).containsOnlyKeys(admin.id);
    assertThat(victim.core().controller(PeerAccess.class).signatureAllowance(admin.id, id))
        .isEqualTo(Budget.RECORD_SIGNATURES.burst() - 1);
  }

  @Test
  void aProbeInAnotherHostsNameGetsNoResponse() {
    NodeId victim = world.get(2).id;
    var probe = PathMessage.newBuilder();
    probe
        .getRequestBuilder()
        .addRoute(ByteString.copyFrom(victim.bytes()))
        .addRoute(ByteString.copyFrom(admin.id.bytes()));
    byte[] payload =
        ByteString.copyFromUtf8("WP").concat(probe.build().toByteString()).toByteArray();
    admin.put(
        new HostInput.PathProbe(
            worker.address,
            new GossipKeyring(Keys.CLUSTER, victim, 99, worker.savedKeys).seal(payload)));
    world.run(100);

    assertThat(rejected("PATH_PROBE_REFUSED")).isOne();
    assertThat(world.underlay.probes).isZero();
  }
}
