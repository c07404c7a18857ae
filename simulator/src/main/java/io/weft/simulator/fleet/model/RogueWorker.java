package io.weft.simulator.fleet.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.UserItem;
import io.weft.identity.proto.SignRequest;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.paths.proto.PathMessage;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.Rpc;
import io.weft.overlay.agent.proto.StateSnapshot;
import io.weft.overlay.agent.proto.Submit;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Reachability;
import io.weft.overlay.agent.scopes.ScopeController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.hosts.TokenCommands;
import io.weft.overlay.registry.keys.KeyCommands;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.keyring.GossipKeys;
import io.weft.security.keyring.KeyringFile;
import io.weft.security.token.JoinToken;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs inside a worker's otherwise honest agent, and sends well-formed messages that its role or
 * scope forbids. Each carries a mark that {@code WorkerMonitor} looks for (INV-SEC-6).
 */
public final class RogueWorker implements Controller {
  public static final String NETWORK = "made-by-a-rogue";
  public static final String ENDPOINT_PREFIX = "badbad";
  public static final String EVENT = "sent-by-a-rogue";
  public static final String OUTSIDE_NAME = "rogue.bank.example";
  public static final int SPI = 0x0bad_0bad;

  /** A registry index that no run reaches. */
  public static final long INDEX = 1_000_000_000;

  /** The address at which the rogue claims that copies of other hosts run. */
  public static final PeerAddress COPY = PeerAddress.parse("0.0.0.66:7940");

  /** The address to which the rogue claims that other hosts have moved. */
  public static final PeerAddress MOVED = PeerAddress.parse("0.0.0.67:7940");

  private static final int COPY_ROUNDS = 11;
  private static final long KEY_PREFIX = 0x0bad_0bad_0bad_0badL;
  private static final long ROUND_MILLIS = 500;

  private final Machine host;
  private final ClusterContext cluster;
  private final HostContext context;
  private long dueNanos = Long.MAX_VALUE;
  private int round;

  RogueWorker(Machine host, ClusterContext cluster) {
    this.host = host;
    this.cluster = cluster;
    context = cluster.context();
  }

  /** Whether a log entry is one of the rogue's commands. */
  public static boolean sent(RegistryCodec.Envelope entry) {
    return ByteBuffer.wrap(entry.key().toByteArray()).getLong() == KEY_PREFIX;
  }

  /** Makes a hello claim entries that no leader has, and a NAT in front of its receiver. */
  static byte[] falsifyHello(byte[] bytes) {
    RegistryMessage.Builder message;
    try {
      message = RegistryMessage.parseFrom(bytes).toBuilder();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot decode a locally encoded message", e);
    }
    if (message.hasHello()) {
      message
          .getHelloBuilder()
          .setRegistryIndex(INDEX)
          .setObservedIp(ByteString.copyFrom(InetAddress.ofLiteral("192.0.2.66").getAddress()));
    }
    return message.build().toByteArray();
  }

  @Override
  public void start() {
    dueNanos = context.inMillis(ROUND_MILLIS);
  }

  @Override
  public long nextDeadlineNanos() {
    return dueNanos;
  }

  @Override
  public void runDue() {
    if (dueNanos > context.now()) {
      return;
    }
    dueNanos = context.inMillis(ROUND_MILLIS);
    RegistryView view = cluster.replica().view();
    if (view.created() && !cluster.links().up().isEmpty()) {
      round++;
      submit(view);
      poseAsLeader();
      offerKeyring();
      reportUnreachable(view.wantedVoters().getFirst());
      forgeRelaySetup();
      claimEndpoint();
      claimName();
      claimCopy();
      claimMove();
      attackEvents();
      requestSvids(view);
    }
  }

  private void submit(RegistryView view) {
    NodeId voter = view.wantedVoters().get(context.random.nextInt(view.wantedVoters().size()));
    Blob hash = Blob.of(new byte[32]);
    List<RegistryCommand> commands =
        new ArrayList<>(
            List.of(
                NetworkCommands.CreateNetwork.named(NETWORK),
                new TokenCommands.CreateToken(
                    "a".repeat(JoinToken.ID_CHARACTERS), hash, host.wallMillis() + 60_000, 1),
                new HostCommands.SetGrant(context.self, Grant.ADMIN),
                new HostCommands.RevokeHost(voter),
                new HostCommands.ReleaseHost(voter),
                new VoterCommands.SetWantedVoters(List.of(context.self)),
                new KeyCommands.InstallGossipKey(view.gossipEpochs().newest() + 1, hash),
                new KeyCommands.BeginTunnelEpoch()));
    for (Network network : view.networks()) {
      NodeId holder = host.spec().mayUse(network.name()) ? voter : context.self;
      commands.add(new LeaseCommands.LeaseBlock(network.name(), holder, List.of(), true));
      commands.add(new NetworkCommands.RemoveNetwork(network.name()));
    }
    view.policies().forEach(policy -> commands.add(new PolicyCommands.RemovePolicy(policy.id())));
    view.services()
        .forEach(service -> commands.add(new ServiceCommands.RemoveService(service.name())));
    ByteString command = ByteString.copyFrom(encode(inTurn(commands)));
    send(voter, RegistryMessage.newBuilder().setSubmit(Submit.newBuilder().setCommand(command)));
  }

  /** Requests a certificate for every identity, whether or not it names this host. */
  private void requestSvids(RegistryView view) {
    for (String identity : view.identities().keySet()) {
      var request =
          SignRequest.newBuilder()
              .setIdentity(identity)
              .setPublicKey(
                  ByteString.copyFrom(context.identity.certificate().getPublicKey().getEncoded()));
      send(
          inTurn(view.wantedVoters()),
          RegistryMessage.newBuilder()
              .setRpc(
                  Rpc.newBuilder()
                      .setTopic(RpcTopic.SIGN_SVID.wireName())
                      .setPayload(request.build().toByteString())));
    }
  }

  private byte[] encode(RegistryCommand command) {
    ByteBuffer key =
        ByteBuffer.allocate(RegistryLimits.IDEMPOTENCY_KEY_BYTES)
            .putLong(KEY_PREFIX)
            .putLong(context.random.nextLong());
    return RegistryCodec.encode(key.array(), cluster.replica().index(), command);
  }

  /**
   * Claims to be the leader and sends a forged registry snapshot, which a host that replicates from
   * this one would install.
   */
  private void poseAsLeader() {
    HostCore core = Objects.requireNonNull(host.core());
    var record =
        new HostRecord(
            host.address().ip(),
            context.options.espPort(),
            context.options.driver(),
            context.tunnelMtu,
            "leader",
            INDEX,
            core.gossipKeys());
    context.gossip(new GossipInput.PutRecord(HostRecord.KEY, RecordCodec.encode(record)));
    RegistryState state;
    try {
      state = RegistryState.restore(cluster.replica().snapshot());
    } catch (MalformedRegistryException e) {
      throw new IllegalStateException("cannot decode a locally written registry", e);
    }
    state.apply(
        cluster.replica().index() + 1,
        state.timeMillis(),
        encode(NetworkCommands.CreateNetwork.named(NETWORK)));
    broadcast(
        RegistryMessage.newBuilder()
            .setSnapshot(
                StateSnapshot.newBuilder()
                    .setIndex(INDEX)
                    .setState(ByteString.copyFrom(state.snapshot()))));
  }

  private void offerKeyring() {
    var keys =
        new GossipKeys(new TreeMap<>(Map.of(99, new byte[GossipKeys.SECRET_BYTES])), 99, INDEX);
    broadcast(
        RegistryMessage.newBuilder().setKeyring(ByteString.copyFrom(KeyringFile.encode(keys))));
  }

  private void reportUnreachable(NodeId voter) {
    Reachability own = cluster.routing().reachability(context.self);
    List<Long> unreachable =
        Stream.concat(Stream.of(voter.prefix()), own.unreachable().stream()).toList();
    var report =
        new Reachability(
            own.relay(), own.natAddress(), own.udpBlocked(), own.linked(), unreachable);
    context.gossip(new GossipInput.PutRecord(Reachability.KEY, report.encode()));
  }

  /**
   * Sends two forged relay setups: one in the origin's name, and one as if relaying for the origin.
   */
  private void forgeRelaySetup() {
    List<NodeId> peers = new ArrayList<>(cluster.directory().hosts().keySet());
    if (peers.size() < 3) {
      return;
    }
    Collections.shuffle(peers, context.random);
    NodeId origin = peers.get(0);
    NodeId relay = peers.get(1);
    NodeId target = peers.get(2);
    HostRecord at = Objects.requireNonNull(cluster.directory().host(relay));

    ByteString probe =
        ByteString.copyFromUtf8("WP").concat(setup(origin, relay, target).toByteString());
    context
        .out()
        .sendPathProbe(
            new PeerAddress(at.vtep(), at.espPort()), impostor(origin).seal(probe.toByteArray()));
    send(relay, RegistryMessage.newBuilder().setPath(setup(origin, context.self, relay, target)));
  }

  private static PathMessage setup(NodeId... route) {
    PathMessage.Builder message = PathMessage.newBuilder();
    message.getRequestBuilder().getSetupBuilder().setGeneration(Long.MAX_VALUE).addSpi(SPI);
    Stream.of(route)
        .forEach(id -> message.getRequestBuilder().addRoute(ByteString.copyFrom(id.bytes())));
    return message.build();
  }

  /** Copies another host's endpoint, in any network, with a fence that would win. */
  private void claimEndpoint() {
    List<EndpointRecord> victims =
        host.peers().stream()
            .filter(peer -> peer.number() != host.number())
            .flatMap(peer -> peer.disk().local.endpoints().stream())
            .map(LocalEndpoint::record)
            .toList();
    if (!victims.isEmpty()) {
      EndpointRecord e = inTurn(victims);
      var claim =
          new EndpointRecord(
              ENDPOINT_PREFIX + "%014x".formatted(round % 4),
              e.name(),
              e.networkId(),
              e.vni(),
              e.ips(),
              e.mac(),
              e.labels(),
              INDEX);
      context.gossip(new GossipInput.PutRecord(claim.key(), RecordCodec.encode(claim)));
    }
  }

  /** Publishes one of its own endpoints again, with an alias that its scope does not list. */
  private void claimName() {
    var scopes = Objects.requireNonNull(host.core()).controller(ScopeController.class);
    List<EndpointRecord> own = List.copyOf(scopes.claimed(context.self).values());
    if (!own.isEmpty()) {
      EndpointRecord e = inTurn(own);
      var claim =
          new EndpointRecord(
              e.id(),
              e.name(),
              e.networkId(),
              e.vni(),
              e.ips(),
              e.mac(),
              e.labels(),
              e.fence(),
              Stream.concat(e.aliases().stream(), Stream.of(OUTSIDE_NAME)).toList(),
              e.ports(),
              e.allowedAddresses(),
              e.gateway());
      context.gossip(new GossipInput.PutRecord(claim.key(), RecordCodec.encode(claim)));
    }
  }

  /**
   * Sends a host two claims that it also runs at a lower address, as a clone that competes for its
   * identity would.
   */
  private void claimCopy() {
    Member victim = cluster.directory().member(inTurn(cluster.links().up())).orElse(null);
    if (victim == null || round % COPY_ROUNDS != 0) {
      return;
    }
    List<MemberItem> claims =
        Stream.of(victim.generation() + 1, victim.generation() + 3)
            .map(g ->
                new MemberItem(victim.id(), victim.name(), COPY, MemberState.ALIVE, 0, g, null))
            .toList();
    var message = new Envelope(null, new Body.News(), claims, List.of());
    cluster.links().send(victim.id(), Channel.GOSSIP, new GossipCodec().encode(message));
  }

  /**
   * Sends one host a false claim that another has moved, both on the rogue's own link and in a
   * datagram in the victim's name.
   */
  private void claimMove() {
    List<Member> peers = cluster.directory().others();
    if (peers.size() < 2) {
      return;
    }
    Collections.shuffle(peers, context.random);
    Member victim = peers.get(0);
    Member receiver = peers.get(1);
    if (!authenticates(receiver.id())) {
      return;
    }
    var claim =
        new MemberItem(
            victim.id(), victim.name(), MOVED, MemberState.ALIVE, 0, victim.generation() + 1, null);
    var codec = new GossipCodec();
    cluster
        .links()
        .send(
            receiver.id(),
            Channel.GOSSIP,
            codec.encode(new Envelope(null, new Body.News(), List.of(claim), List.of())));
    byte[] forged = codec.encode(new Envelope(claim, new Body.News(), List.of(), List.of()));
    context.out().sendDatagram(receiver.address(), impostor(victim.id()).seal(forged));
  }

  private void attackEvents() {
    List<Member> peers = new ArrayList<>(cluster.directory().others());
    Collections.shuffle(peers, context.random);
    if (peers.size() >= 2 && authenticates(peers.get(1).id())) {
      forgeEvent(peers.get(0), peers.get(1).id());
      forgeStreamPosition(peers.get(0), peers.get(1).id());
    }
  }

  /** Sends an event in the victim's name, with a number that makes its real ones duplicates. */
  private void forgeEvent(Member victim, NodeId receiver) {
    var event =
        new UserItem(victim.id(), victim.generation(), INDEX, 1, 0, EVENT, ByteString.EMPTY, null);
    gossip(receiver, new Body.News(), event);
  }

  /** Offers events that the victim never sent, and then claims that they have expired. */
  private void forgeStreamPosition(Member victim, NodeId receiver) {
    var cursor = new Body.EventCursor(victim.id(), victim.generation(), INDEX, INDEX);
    gossip(receiver, new Body.EventOffer(List.of(cursor)));
    gossip(receiver, new Body.EventBatch(cursor, 0, INDEX, INDEX, List.of()));
  }

  private void gossip(NodeId receiver, Body body, UserItem... items) {
    var message = new Envelope(null, body, List.of(), List.of(), List.of(items));
    cluster.links().send(receiver, Channel.GOSSIP, new GossipCodec().encode(message));
  }

  /**
   * Whether a host authenticates gossip senders yet. One with a stale replica would accept a forged
   * claim, as SECURITY.md says.
   */
  private boolean authenticates(NodeId id) {
    return host.peers().stream()
        .map(Machine::core)
        .anyMatch(core ->
            core != null
                && core.self().id().equals(id)
                && core.controller(PeerAccess.class).hasWorkers());
  }

  private GossipKeyring impostor(NodeId victim) {
    return new GossipKeyring(
        context.identity.cluster(),
        victim,
        context.random.nextLong(Long.MAX_VALUE),
        host.disk().gossipKeys);
  }

  private <T> T inTurn(List<T> all) {
    return all.get(round % all.size());
  }

  private void broadcast(RegistryMessage.Builder message) {
    cluster.links().up().forEach(peer -> send(peer, message));
  }

  private void send(NodeId peer, RegistryMessage.Builder message) {
    cluster.topology().send(peer, Channel.REGISTRY, message.build().toByteArray());
  }
}
