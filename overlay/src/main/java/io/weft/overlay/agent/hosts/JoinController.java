package io.weft.overlay.agent.hosts;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.Member;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.identity.InstanceController;
import io.weft.overlay.agent.keys.KeyringController;
import io.weft.overlay.agent.links.LinkLevels;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.ForwardedJoin;
import io.weft.overlay.agent.proto.ForwardedJoinReply;
import io.weft.overlay.agent.proto.JoinReply;
import io.weft.overlay.agent.proto.JoinRequest;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.proto.Seed;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.HostAddresses;
import io.weft.overlay.agent.replication.LocalCa;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.hosts.TokenCommands;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.InvalidRequestException;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.KeyringFile;
import io.weft.security.token.TokenSecrets;
import java.security.cert.CertificateEncodingException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Admits new hosts. A joiner has verified the CA pin but is itself unauthenticated. The registry
 * consumes its token, and a holder of the CA key signs its certificate; other hosts forward the
 * request.
 */
public final class JoinController implements Controller {
  static final int MAX_PENDING = 64;

  /** The timeout of a forwarded join. */
  static final long FORWARD_MILLIS = 20_000;

  /**
   * The limit on join links per source address, which also limits concurrent joins from behind one
   * NAT.
   */
  public static final int MAX_LINKS_OF_ONE_SOURCE = 8;

  /** The limit on seeds in a join response. A joiner learns the other members by gossip. */
  static final int MAX_SEEDS = 32;

  /** The limit on seeds in a sparse mesh. It is low because a joining host dials every seed. */
  private static final int MAX_SPARSE_SEEDS = 4;

  /** The maximum lifetime of an unauthenticated link. */
  public static final long JOINER_MILLIS = 30_000;

  /** The maximum length of a token ID, secret or host name, in characters. */
  public static final int MAX_TEXT = 255;

  private record Pending(
      NodeId voter, String from, Consumer<JoinReply> reply, long deadlineNanos) {}

  private record Joiner(PeerAddress from, long deadlineNanos) {}

  private static final String TOO_MANY_REFUSALS =
      "too many joins from this address were refused recently; try again in a minute";

  private final HostContext context;
  private final PeerAccess access;
  private final Directory directory;
  private final Links links;
  private final Topology topology;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final LocalCa localCa;
  private final KeyringController keyring;
  private final TreeMap<Long, Joiner> joiners = new TreeMap<>();
  private final TreeMap<Long, Pending> forwarded = new TreeMap<>();
  private final RefusedJoins refused;
  private final InstanceController instances;
  private final Namesakes namesakes;
  private long nextForwardId = 1;
  private int inFlight;

  public JoinController(
      ClusterContext cluster,
      KeyringController keyring,
      InstanceController instances,
      HostAdminController admin) {
    this.instances = instances;
    this.namesakes = new Namesakes(cluster, admin);
    this.context = cluster.context();
    this.access = cluster.access();
    this.directory = cluster.directory();
    this.links = cluster.links();
    this.topology = cluster.topology();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.localCa = cluster.localCa();
    this.keyring = keyring;
    this.refused = new RefusedJoins(context);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(HostInput.JoinerAccepted.class, j -> accepted(j.linkId(), j.from()));
    bus.on(HostInput.Closed.class, c -> closed(c.linkId()));
    bus.on(
        HostInput.Message.class,
        m -> {
          if (m.channel() == Channel.JOIN && links.peerOf(m.linkId()) == null) {
            message(m.linkId(), m.bytes());
          }
        });
    bus.onMessage(BodyCase.FORWARDED_JOIN, (peer, m) -> forwarded(peer, m.getForwardedJoin()));
    bus.onMessage(
        BodyCase.FORWARDED_JOIN_REPLY, (peer, m) -> forwardReply(peer, m.getForwardedJoinReply()));
  }

  void accepted(long linkId, PeerAddress from) {
    long ofSource = joiners.values().stream().filter(j -> j.from().ip().equals(from.ip())).count();
    if (joiners.size() >= MAX_PENDING || ofSource >= MAX_LINKS_OF_ONE_SOURCE) {
      context.out().closeLink(linkId);
      return;
    }
    joiners.put(linkId, new Joiner(from, context.inMillis(JOINER_MILLIS)));
  }

  void closed(long linkId) {
    joiners.remove(linkId);
  }

  void message(long linkId, byte[] bytes) {
    Joiner joiner = joiners.get(linkId);
    if (joiner == null) {
      return;
    }
    PeerAddress from = joiner.from();
    Consumer<JoinReply> reply =
        answer -> {
          if (joiners.containsKey(linkId)) {
            context.out().sendLink(linkId, Channel.JOIN, answer.toByteArray());
          }
        };
    try {
      JoinRequest request = JoinRequest.parseFrom(bytes);
      if (refused.tooMany(from.ip().getHostAddress())) {
        if (!request.hasSighting()) { // a refusal would count as a response
          reply.accept(refusal(TOO_MANY_REFUSALS));
        }
        return;
      }
      if (request.hasSighting()) {
        sighting(request, from.ip().getHostAddress(), reply);
        return;
      }
      Optional<Network> around = HostAddresses.networkAround(from.ip(), replica.view().networks());
      if (around.isPresent()) {
        String why =
            "this host's address %s lies in network %s, which would create a routing loop; give the host another address, or the network another subnet"
                .formatted(from.ip().getHostAddress(), around.get().name());
        refuse(why, from.ip().getHostAddress(), reply);
        return;
      }
      decide(request, from.ip().getHostAddress(), reply);
    } catch (InvalidProtocolBufferException e) {
      refuse("a malformed join request", from.ip().getHostAddress(), reply);
    }
  }

  void forwarded(NodeId from, ForwardedJoin message) {
    Consumer<JoinReply> reply =
        answer ->
            links.send(
                from,
                Channel.REGISTRY,
                RegistryMessage.newBuilder()
                    .setForwardedJoinReply(
                        ForwardedJoinReply.newBuilder()
                            .setRequestId(message.getRequestId())
                            .setReply(answer))
                    .build()
                    .toByteArray());
    if (message.getSource().length() > MAX_TEXT) {
      reply.accept(
          refusal("a forwarded join from a source of more than " + MAX_TEXT + " characters"));
      return;
    }
    // A member that forges the source throttles only its own joiners.
    String source = directory.nameOf(from) + " for " + message.getSource();
    if (refused.tooMany(source)) {
      reply.accept(refusal(TOO_MANY_REFUSALS));
      return;
    }
    if (localCa.ca() == null) {
      reply.accept(refusal("the voter does not have the CA key yet; try again"));
      return;
    }
    decide(message.getRequest(), source, reply);
  }

  void forwardReply(NodeId from, ForwardedJoinReply message) {
    Pending pending = forwarded.get(message.getRequestId());
    if (pending != null && pending.voter().equals(from)) {
      forwarded.remove(message.getRequestId());
      if (!message.getReply().getError().isEmpty()) {
        refused.add(pending.from());
      }
      pending.reply().accept(message.getReply());
    }
  }

  private void sighting(JoinRequest request, String from, Consumer<JoinReply> reply) {
    // With a token it comes from 'weft up', and no agent is starting.
    boolean withToken = !request.getTokenId().isEmpty();
    JoinReply answer = instances.answer(request.getSighting(), withToken ? null : from);
    if (answer == null) {
      refuse("a check for copies by a non-member", from, reply);
      return;
    }
    NodeId id = NodeId.ofBytes(request.getSighting().getNode().toByteArray());
    JoinReply.Builder response = answer.toBuilder();
    namesakes.mention(request, id, response);
    // A host that is out erases itself next, so it must first know that it can join again.
    String error =
        withToken && answer.getSighting().getOut() ? namesakes.checkReadmission(request, id) : null;
    if (error != null) {
      refused.add(from);
      response.setError(error);
    }
    reply.accept(response.build());
  }

  private void decide(JoinRequest request, String from, Consumer<JoinReply> reply) {
    if (access.isWorker(context.self)) {
      refuse("this host is a worker; join through an admin", from, reply);
      return;
    }
    if (request.getTokenId().length() > MAX_TEXT
        || request.getSecret().length() > MAX_TEXT
        || request.getName().length() > MAX_TEXT) {
      refuse("a join request with a field of more than " + MAX_TEXT + " characters", from, reply);
      return;
    }
    if (refuseIfOutdated(request, from, reply)) {
      return;
    }
    ClusterCa ca = localCa.ca();
    if (ca == null) {
      forward(request, from, reply);
      return;
    }
    if (inFlight >= MAX_PENDING) {
      reply.accept(refusal("too many hosts are joining at once; try again in a few seconds"));
      return;
    }
    CertificateRequest csr;
    byte[] hash;
    try {
      csr = CertificateRequest.parse(request.getCertificateRequest().toByteArray());
      hash = TokenSecrets.hash(request.getSecret());
    } catch (InvalidRequestException | IllegalArgumentException e) {
      refuse(String.valueOf(e.getMessage()), from, reply);
      return;
    }
    boolean member =
        replica
            .view()
            .host(csr.nodeId())
            .map(h -> h.state() != HostState.LEFT || h.isOut(replica.view().featureLevel()))
            .orElse(replica.view().recoveryEpoch() > 0);
    if (request.getRenewal() && !member) {
      refuse(
          "the host is not a member of this cluster; check the address, or remove the data directory and join without --renew",
          from,
          reply);
      return;
    }
    JoinReply.Builder granted = JoinReply.newBuilder();
    if (request.getReplace()) {
      String error = namesakes.prepareReplacement(request, csr.nodeId(), granted);
      if (error != null) {
        refuse(error, from, reply);
        return;
      }
    } else {
      namesakes.mention(request, csr.nodeId(), granted);
    }
    inFlight++;
    proposer.submit(
        new TokenCommands.UseToken(
            request.getTokenId(),
            Blob.of(hash),
            csr.nodeId(),
            request.getName(),
            granted.getReplaced() ? NodeId.ofBytes(granted.getNamesake().toByteArray()) : null),
        Reply.of(
            _ -> {
              inFlight--;
              // The level may have been raised while the token was being committed.
              if (!refuseIfOutdated(request, from, reply)) {
                sign(ca, csr, request.getName(), granted, from, reply);
              }
            },
            refusal -> {
              inFlight--;
              refuse(refusal.message(), from, reply);
            }));
  }

  private boolean refuseIfOutdated(JoinRequest request, String from, Consumer<JoinReply> reply) {
    int level = FeatureLevel.decode(request.getFeatureLevel());
    int required = FeatureLevel.requiredOfHosts(replica.view().featureLevel());
    if (level < required) {
      refuse(LinkLevels.tooOld(level, required), from, reply);
    }
    return level < required;
  }

  private void forward(JoinRequest request, String from, Consumer<JoinReply> reply) {

    NodeId voter = voters.reachableVoter(1);
    if (voter == null && voters.leads()) {
      reply.accept(refusal("the only voter does not have the CA key; see 'weft status' on it"));
      return;
    }
    if (voter == null || !access.isAdmin(voter) || forwarded.size() >= MAX_PENDING) {
      reply.accept(refusal("no voter of the cluster can be reached from here; try another host"));
      return;
    }
    long id = nextForwardId++;
    forwarded.put(id, new Pending(voter, from, reply, context.inMillis(FORWARD_MILLIS)));
    topology.send(
        voter,
        Channel.REGISTRY,
        RegistryMessage.newBuilder()
            .setForwardedJoin(
                ForwardedJoin.newBuilder().setRequestId(id).setRequest(request).setSource(from))
            .build()
            .toByteArray());
  }

  private void sign(
      ClusterCa ca,
      CertificateRequest csr,
      String name,
      JoinReply.Builder granted,
      String from,
      Consumer<JoinReply> reply) {
    try {
      granted
          .setCertificate(
              ByteString.copyFrom(
                  ca.signBackdated(csr, name, localCa.now(), access.roleToCertify(csr.nodeId()))
                      .getEncoded()))
          .setCaCertificate(ByteString.copyFrom(ca.certificate().getEncoded()))
          .setCluster(ca.cluster())
          .addAllSeed(seeds())
          .setKeyring(ByteString.copyFrom(KeyringFile.encode(keyring.forJoiner())));
      context.event("join-granted", name, "by token, from " + from);
      reply.accept(granted.build());
    } catch (CertificateEncodingException | IllegalArgumentException e) {
      refuse(String.valueOf(e.getMessage()), from, reply);
    }
  }

  private List<Seed> seeds() {
    List<Seed> seeds = new ArrayList<>();
    seeds.add(seed(context.self, context.options.address()));
    List<Member> others = new ArrayList<>(directory.others());
    if (topology.isSparse()) {
      Collections.shuffle(others, context.random);
    }
    int limit = topology.isSparse() ? MAX_SPARSE_SEEDS : MAX_SEEDS;
    for (Member member : others) {
      if (member.present() && seeds.size() < limit) {
        seeds.add(seed(member.id(), member.address()));
      }
    }
    return seeds;
  }

  private static Seed seed(NodeId id, PeerAddress address) {
    return Seed.newBuilder()
        .setNode(ByteString.copyFrom(id.bytes()))
        .setIp(ByteString.copyFrom(address.ip().getAddress()))
        .setPort(address.port())
        .build();
  }

  private void refuse(String why, String from, Consumer<JoinReply> reply) {
    refused.add(from);
    context.event("join-refused", from, why);
    reply.accept(refusal(why));
  }

  private static JoinReply refusal(String why) {
    return JoinReply.newBuilder().setError(why).build();
  }

  @Override
  public void runDue() {
    if (nextDeadlineNanos() > context.now()) {
      return;
    }
    for (var entry : List.copyOf(joiners.entrySet())) {
      if (entry.getValue().deadlineNanos() <= context.now()) {
        joiners.remove(entry.getKey());
        context.out().closeLink(entry.getKey());
      }
    }
    List<Pending> late =
        forwarded.values().stream().filter(p -> p.deadlineNanos() <= context.now()).toList();
    forwarded.values().removeIf(p -> p.deadlineNanos() <= context.now());
    late.forEach(p -> p.reply().accept(refusal("the voter did not respond; try again")));
  }

  @Override
  public long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (Pending one : forwarded.values()) {
      next = Math.min(next, one.deadlineNanos());
    }
    for (Joiner one : joiners.values()) {
      next = Math.min(next, one.deadlineNanos());
    }
    return next;
  }
}
