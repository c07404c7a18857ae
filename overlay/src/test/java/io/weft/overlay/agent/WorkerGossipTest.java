package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.budget.Work;
import io.weft.gossip.budget.WorkBudget;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.testing.CheapSigner;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.wire.Accusation;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.OwnerDelta;
import io.weft.gossip.wire.RecordItem;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.paths.proto.PathMessage;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.registry.Grant;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.PairwiseMac;
import io.weft.security.keyring.GossipKeyring;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker speaks only for itself, and at a limited rate (INV-SEC-6). */
@Tag("ci")
class WorkerGossipTest {
  private static final PeerAddress NOWHERE = PeerAddress.parse("0.0.0.66:7940");

  @TempDir private Path directory;
  private HostWorld world;
  private SimHost admin;
  private SimHost victim;
  private SimHost worker;
  private long keyrings;

  private void start() {
    world = new HostWorld(7, directory);
    admin = world.grown(2).get(1);
    victim = world.get(2);
    worker = world.joined(3, 1, Grant.WORKER);
    world.run(3_000);
  }

  @AfterEach
  void stop() {
    world.close();
  }

  private static byte[] message(Body body, MemberItem... claims) {
    return new GossipCodec().encode(new Envelope(null, body, List.of(claims), List.of()));
  }

  private static MemberItem item(Member m, MemberState state) {
    return new MemberItem(
        m.id(), m.name(), m.address(), state, m.incarnation(), m.generation(), null);
  }

  private static MemberItem signed(MemberItem item, NodeId by) {
    var signer = new CheapSigner(by);
    return item.attested(
        new MemberItem.Attestation(
            ByteString.copyFrom(signer.own().encoded()),
            ByteString.copyFrom(signer.sign(item.statement()))));
  }

  private void tell(SimHost to, MemberItem... claims) {
    world.network.sendBetween(worker, to, Channel.GOSSIP, message(new Body.News(), claims));
  }

  private GossipKeyring as(SimHost host) {
    return new GossipKeyring(Keys.CLUSTER, host.id, ++keyrings, worker.savedKeys);
  }

  private byte[] tagged(SimHost by, byte[] sealed) {
    PairwiseMac mac = by.core().controller(PeerAccess.class).keys().get(admin.id);
    return ByteBuffer.allocate(1 + PairwiseMac.TAG_BYTES + sealed.length)
        .put((byte) 'T')
        .put(mac.tag(sealed))
        .put(sealed)
        .array();
  }

  private void deliver(SimHost source, byte[] datagram) {
    admin.put(new HostInput.Datagram(source.address, datagram));
  }

  private long rejected(String cause) {
    return admin.core().rejected().getOrDefault(cause, 0L);
  }

  private static boolean sees(SimHost observer, Member member, MemberState state) {
    return observer.core().members().stream()
        .anyMatch(m -> item(m, m.state()).equals(item(member, state)));
  }

  private static boolean agree(List<SimHost> hosts) {
    return hosts.stream()
        .allMatch(a -> hosts.stream().allMatch(b -> sees(a, b.core().self(), MemberState.ALIVE)));
  }

  private void assertNobodySuspected() {
    assertThat(world.clock.runUntil(() -> !nobodySuspected(), 10_000)).isFalse();
    assertThat(agree(world.live())).isTrue();
  }

  private boolean nobodySuspected() {
    return world.live().stream()
        .flatMap(host -> host.core().members().stream())
        .allMatch(m -> m.state() == MemberState.ALIVE);
  }

  @Test
  void aDatagramInAnotherHostsNameIsIgnored() {
    start();
    var moved =
        new MemberItem(
            victim.id, "moved", NOWHERE, MemberState.ALIVE, 0, victim.generation + 1, null);
    byte[] claim =
        new GossipCodec().encode(new Envelope(moved, new Body.News(), List.of(), List.of()));
    deliver(victim, as(victim).seal(claim));
    assertThat(
            world.clock.runUntil(
                () -> admin.core().members().stream().anyMatch(m -> m.address().equals(NOWHERE)),
                100))
        .isFalse();
  }

  @Test
  void forgeriesDoNotAdvanceTheReplayWindow() {
    start();
    byte[] sealed = as(victim).seal(message(new Body.News()));
    deliver(worker, sealed);
    deliver(worker, tagged(worker, sealed));
    deliver(victim, tagged(victim, sealed));
    world.run(10);
    assertThat(rejected("BAD_TAG")).isOne();
    assertThat(rejected("REPLAY")).isZero();
    deliver(worker, tagged(victim, sealed));
    world.run(10);
    assertThat(rejected("REPLAY")).isOne();
  }

  @Test
  void claimsOfFailuresRestartsAndMovesChangeNothing() {
    List<MemberState> states = List.of(MemberState.values());
    start();
    Member before = victim.core().self();
    for (int i = 0; i < 200; i++) {
      MemberState state = states.get(i % states.size());
      var moved =
          new MemberItem(
              victim.id, before.name(), NOWHERE, state, 0, before.generation() + 1, null);
      tell(admin, item(victim.core().self(), state), moved, signed(moved, worker.id));
      assertThat(world.clock.runUntil(() -> !nobodySuspected(), 25)).isFalse();
    }
    assertNobodySuspected();
    assertThat(victim.core().self().generation()).isEqualTo(before.generation());
    assertThat(victim.core().self().incarnation() - before.incarnation())
        .as("refutations of what the admin's probes carried")
        .isBetween(1L, 20L);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void onlyAnAdminsBatchOfAccusationsMakesASuspect(boolean fromWorker, boolean namesSender) {
    start();
    SimHost other = world.joined(4, 1, Grant.ADMIN);
    world.run(3_000);
    SimHost sender = fromWorker ? worker : other;
    List<Integer> accusers =
        (namesSender ? List.of(other, admin, worker) : List.of(other, admin))
            .stream().map(host -> Accusation.shortPrefix(host.id)).toList();
    Member before = victim.core().self();
    var batch =
        List.of(
            new Accusation(
                victim.id.prefix(), before.generation(), before.incarnation(), accusers));
    var message = new Envelope(null, new Body.News(), List.of(), List.of(), List.of(), batch);
    world.network.sendBetween(sender, admin, Channel.GOSSIP, new GossipCodec().encode(message));
    assertThat(world.clock.runUntil(() -> !nobodySuspected(), 1_000)).isEqualTo(!fromWorker);
    world.run(1_000);
    assertNobodySuspected();
    assertThat(victim.core().self().incarnation())
        .as("it refutes what the admin's probe carried")
        .isEqualTo(before.incarnation() + 1);
  }

  @Test
  void claimsToTheHostItselfStartFewGenerations() {
    start();
    long before = victim.core().self().generation();
    for (int i = 0; i < 100; i++) {
      tell(victim, item(victim.core().self(), MemberState.LEFT));
      world.run(50);
    }
    assertThat(victim.core().self().generation()).isEqualTo(before + 4);
    assertNobodySuspected();
  }

  @Test
  void aRestartedHostDoesNotTakeAWorkersWordForAFailure() {
    start();
    byte[] claim =
        new GossipCodec()
            .encode(
                new Envelope(
                    item(worker.core().self(), MemberState.ALIVE),
                    new Body.News(),
                    List.of(signed(item(victim.core().self(), MemberState.FAILED), victim.id)),
                    List.of()));
    admin.restart();
    var _ =
        admin
            .core()
            .controller(PeerAccess.class)
            .keys()
            .derive(worker.id, Keys.of(3).getPublic().getEncoded());
    deliver(worker, tagged(worker, as(worker).seal(claim)));
    world.until("it has the datagram", () -> admin.core().members().size() > 1);
    assertThat(admin.core().members()).extracting(Member::id).containsOnly(admin.id, worker.id);
  }

  @Test
  void inventedMembersNeedASignatureAndAHostWithoutAQuorum() {
    start();
    NodeId id = new NodeId("66".repeat(NodeId.BYTES));
    var invented = new MemberItem(id, "invented", NOWHERE, MemberState.ALIVE, 0, 1, null);
    tell(victim, invented, signed(invented, id));
    world.run(100);
    assertThat(victim.core().members()).hasSize(3);
    admin.crash();
    world.until("the quorum is lost", () -> !victim.core().registryInReach());
    tell(victim, invented);
    world.run(100);
    assertThat(victim.core().members()).hasSize(3);
    tell(victim, signed(invented, id));
    world.run(100);
    assertThat(victim.core().members()).hasSize(4);
  }

  @Test
  void forgedRefutationsDoNotHideAFailure() {
    start();
    world.network.cut(2);
    for (int i = 0; i < 40; i++) {
      tell(admin, item(victim.core().self(), MemberState.ALIVE).alive(victim.generation, 9 + i));
      world.run(500);
    }
    assertThat(admin.saw("member-failed")).isTrue();
  }

  @Test
  void unsolicitedAcksDoNotHideAFailure() {
    start();
    world.network.cut(3);
    world.until("the worker is no longer asked to probe", () -> admin.saw("member-failed"));
    Member before = victim.core().self();
    world.network.cut(2, 3);
    GossipKeyring keys = as(worker);
    for (int i = 0; i < 6_000; i++) {
      deliver(worker, tagged(worker, keys.seal(message(new Body.Ack(i % 100)))));
      world.run(5);
    }
    assertThat(sees(admin, before, MemberState.FAILED)).isTrue();
  }

  @Test
  void aFloodIsChargedToItsSender() {
    start();
    byte[] update = message(new Body.News());
    for (SimHost sender : List.of(worker, victim)) {
      GossipKeyring keys = as(sender);
      for (int i = 0; i < Budget.GOSSIP_DATAGRAMS.burst() + 100; i++) {
        deliver(sender, tagged(sender, keys.seal(update)));
      }
    }
    world.run(1);
    assertThat(rejected("RATE_LIMITED")).isBetween(100L, 105L);
    for (int i = 0; i < 4_000; i++) {
      tell(admin);
    }
    world.run(10);
    assertThat(rejected("RATE_LIMITED")).isBetween(800L, 850L);
    assertNobodySuspected();
  }

  @Test
  void forgedRecordsInDatagramsAreChargedToTheirSender() {
    start();
    var item = new RecordItem("forged", 1_000, new byte[1], new byte[RecordSigner.SIGNATURE_BYTES]);
    var delta =
        new OwnerDelta(victim.id, victim.generation, 1, 1_000, 0, null, List.of(item), null);
    byte[] forged =
        new GossipCodec().encode(new Envelope(null, new Body.News(), List.of(), List.of(delta)));
    world.network.filter = (_, _, channel, _) -> channel != Channel.GOSSIP;
    victim.put(
        new HostInput.ChangeLabels(new TreeMap<>(Map.of("zone", "b")), List.of(), new Answer<>()));
    for (int i = 0; i < 100; i++) {
      deliver(worker, tagged(worker, as(worker).seal(forged)));
    }
    world.run(1);
    assertThat(rejected("MALFORMED_FORGED")).isEqualTo(Budget.FORGED_SIGNATURES.burst());
    PeerAccess access = admin.core().controller(PeerAccess.class);
    assertThat(access.signatureAllowance(worker.id, victim.id)).isZero();
    assertThat(access.signatureAllowance(null, victim.id)).isPositive();
    world.run(1_000);
    assertThat(admin.core().members()).anyMatch(member -> member.labels().containsKey("zone"));
  }

  @Test
  void spoofingAnAddressSpendsNoRelayBudget() {
    start();
    var packet =
        RelayPacket.newBuilder()
            .setType(RelayPacket.PacketType.GOSSIP)
            .addAllPath(List.of(worker.id.prefix(), admin.id.prefix(), victim.id.prefix()))
            .setPayload(ByteString.copyFrom(new byte[32_000]));
    byte[] payload =
        ByteString.copyFromUtf8("WR").concat(packet.build().toByteString()).toByteArray();
    AtomicInteger forwarded = new AtomicInteger();
    world.network.filter =
        (_, _, _, bytes) -> bytes.length < 32_000 || forwarded.incrementAndGet() < 0;
    int allowed = Budget.RELAYED_DATAGRAMS.burst() / 32;
    for (int i = 0; i < allowed; i++) {
      deliver(worker, as(worker).seal(payload));
    }
    world.run(1);
    assertThat(forwarded).hasValue(0);
    for (int i = 0; i < allowed + 5; i++) {
      deliver(victim, tagged(worker, as(worker).seal(payload))); // as if through a NAT
    }
    world.run(10);
    assertThat(forwarded).hasValue(allowed);
  }

  enum Flood {
    PING_REQUESTS,
    SUMMARIES,
    RELAYED_PROBES,
    HANDSHAKES
  }

  private void flood(Flood kind, int n) {
    switch (kind) {
      case PING_REQUESTS ->
          world.network.sendBetween(
              worker,
              admin,
              Channel.GOSSIP,
              message(new Body.PingRequest(n, victim.id, victim.address)));
      case SUMMARIES ->
          world.network.sendBetween(
              worker, admin, Channel.GOSSIP, message(new Body.Summary(List.of(1L))));
      case RELAYED_PROBES -> {
        var probe = PathMessage.newBuilder();
        List.of(worker, admin, victim)
            .forEach(
                hop -> probe.getRequestBuilder().addRoute(ByteString.copyFrom(hop.id.bytes())));
        world.network.sendBetween(
            worker,
            admin,
            Channel.REGISTRY,
            RegistryMessage.newBuilder().setPath(probe).build().toByteArray());
      }
      case HANDSHAKES -> {
        admin.put(new HostInput.Accepted(9_001 + 2L * n, worker.id, worker.address));
        admin.put(new HostInput.Closed(9_001 + 2L * n, "closed"));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aWorkerCannotDrainAStarvedHostsBudget(Flood kind) {
    start();
    WorkBudget budget = admin.core().budget();
    int ready = 0;
    for (int i = 0; i < 2_000; i++) {
      if (i % 100 == 0) {
        admin.put(new HostInput.CpuUsage(50_000_000, 950_000_000));
      }
      flood(kind, i);
      world.run(10);
      ready += budget.readyNanos(Work.HANDSHAKE) <= world.clock.nowNanos() ? 1 : 0;
    }
    assertThat(budget.stretch()).isGreaterThan(4);
    assertThat(rejected("RATE_LIMITED")).isGreaterThan(1_000);
    assertThat(ready).as("how often it could have dialled an admin").isGreaterThan(1_800);
  }

  private static boolean authenticates(SimHost host) {
    return host.core().controller(PeerAccess.class).hasWorkers();
  }

  @Test
  void theFirstWorkerJoinsWithoutASuspicionEvenIfOnlyDatagramsCarryGossip() {
    world = new HostWorld(7, directory).grown(2);
    world.run(3_000);
    assertThat(world.live()).noneMatch(WorkerGossipTest::authenticates);
    world.network.filter =
        (_, to, channel, _) ->
            channel != Channel.GOSSIP
                && channel != Channel.RELAY
                && (to != 2 || channel != Channel.REGISTRY);
    world.admit(3, world.ask(3, 1, world.token(1, 1, Grant.WORKER)));
    assertNobodySuspected();
    assertThat(authenticates(world.get(1))).isTrue();
  }

  @Test
  void workersWithoutAdminsDetectAFailureAndARestart() {
    start();
    List<SimHost> workers =
        List.of(worker, world.joined(4, 1, Grant.WORKER), world.joined(5, 1, Grant.WORKER));
    world.run(3_000);
    world.network.cut(1, 2);
    assertThat(world.clock.runUntil(() -> !agree(workers), 20_000)).isFalse();
    Member before = worker.core().self();
    worker.crash();
    world.run(15_000);
    assertThat(workers.subList(1, 3)).allMatch(host -> sees(host, before, MemberState.FAILED));
    worker.restart();
    world.until(
        "the workers converge", () -> agree(workers) && worker.core().members().size() == 5);
    world.network.heal();
    world.until("all converge", () -> agree(world.live()));
  }
}
