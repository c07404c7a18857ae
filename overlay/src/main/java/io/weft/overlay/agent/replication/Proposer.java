package io.weft.overlay.agent.replication;

import com.google.protobuf.ByteString;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.proto.Submit;
import io.weft.overlay.agent.proto.SubmitReply;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands to the registry: through the local Raft engine on a voter, otherwise over a link
 * to a voter. Retries carry the same idempotency key, so a command takes effect at most once.
 *
 * <p>A request completes when the local replica has applied it, so callers read their own writes.
 */
public final class Proposer implements Controller {
  /** The timeout for a request, across all its attempts. */
  public static final long REQUEST_MILLIS = 15_000;

  /** The timeout for one attempt, after which the request goes to another voter. */
  public static final long ATTEMPT_MILLIS = 6_000;

  /** The retry delay after a voter reports no quorum, since an election may be in progress. */
  static final long RETRY_MILLIS = 500;

  /**
   * A voter that has had no leader for this long refuses requests immediately. With a quorum, an
   * election would have finished by then.
   */
  static final long ALONE_MILLIS = 5_000;

  /** The maximum number of requests in flight. */
  public static final int MAX_REQUESTS = 1024;

  private static final class Request {
    final RegistryCommand command;
    final byte[] bytes;
    final Reply<CommandResult.Answer> reply;
    final long deadlineNanos;
    long attemptNanos;
    int attempts;

    /** Whether the command went to an engine or a voter, and so may still take effect. */
    boolean sent;

    String lastError = "no voter is connected";

    Request(
        RegistryCommand command,
        byte[] bytes,
        Reply<CommandResult.Answer> reply,
        long deadlineNanos) {
      this.command = command;
      this.bytes = bytes;
      this.reply = reply;
      this.deadlineNanos = deadlineNanos;
    }
  }

  private final HostContext context;
  private final Links links;
  private final Topology topology;
  private final Voters voters;
  private final RegistryReplica replica;
  private final ForwardedCommands forwarded;
  private final TreeMap<Blob, Request> requests = new TreeMap<>();

  /** One attempt at a request. A null voter means the local engine. */
  private record Attempt(Blob key, @Nullable NodeId voter) {}

  /** The attempts that await a response. */
  private final TreeMap<Long, Attempt> attempts = new TreeMap<>();

  private long nextRequestId = 1;

  Proposer(
      HostContext context,
      Links links,
      Topology topology,
      Voters voters,
      RegistryReplica replica,
      PeerAccess access) {
    forwarded = new ForwardedCommands(context, links, voters, replica, access);
    this.replica = replica;
    this.context = context;
    this.links = links;
    this.topology = topology;
    this.voters = voters;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(RegistryReplica.Applied.class, this::applied);
    bus.on(Signal.LinkDown.class, l -> linkDown(l.peer()));
    bus.on(
        Signal.MembersChanged.class,
        _ -> {
          if (voters.updateLeaderClaims()) {
            attempts.values().stream()
                .filter(attempt -> voters.isFormerLeader(attempt.voter()))
                .forEach(this::retryNow);
          }
        });
    bus.on(HostInput.Submitted.class, s -> submitted(s.requestId(), s.result()));
    bus.on(HostInput.SubmitFailed.class, f -> submitFailed(f.requestId(), f.cause()));
    bus.onMessage(
        BodyCase.SUBMIT, (peer, m) -> forwarded.submit(peer, m.getSubmit(), () -> nextRequestId++));
    bus.onMessage(BodyCase.SUBMIT_REPLY, (peer, m) -> replied(peer, m.getSubmitReply()));
  }

  public void submit(RegistryCommand command, Reply<CommandResult.Answer> reply) {
    // If a voter is in reach, it decides: it audits the attempt, and may know of a promotion.
    Refusal forbidden = Permission.ofWorker(replica.view(), context.self, command);
    if (forbidden != null && (voters.engineServes() || !voters.quorumInReach())) {
      reply.refused(forbidden);
      return;
    }
    if (requests.size() >= MAX_REQUESTS) {
      reply.refused(
          new Refusal(
              Refusal.Kind.NO_QUORUM,
              MAX_REQUESTS + " requests to the registry are in flight; try again later"));
      return;
    }
    String logFailure = voters.logFailure();
    if (logFailure != null && !voters.quorumInReach()) {
      reply.refused(
          new Refusal(
              Refusal.Kind.NO_QUORUM,
              "nothing was changed: " + logFailure + "; " + Storage.REMEDY));
      return;
    }
    long aloneMillis = voters.engineFollows() ? 0 : replica.ageMillis(context.now());
    long knownAfter = voters.engineServes() ? ALONE_MILLIS : ReplicationController.SILENT_MILLIS;
    if (replica.view().created()
        && !voters.engineFollows()
        && aloneMillis > ReplicationController.stretched(context, knownAfter)) {
      reply.refused(
          new Refusal(
              Refusal.Kind.NO_QUORUM,
              "nothing was changed: the registry has had no quorum for %d s%s;"
                      .formatted(aloneMillis / 1_000, unreachable())
                  + " retry when quorum returns, or see 'weft registry recover --help' if it is"
                  + " permanently lost"));
      return;
    }
    Refusal gated = gate(command);
    if (gated != null) {
      reply.refused(gated);
      return;
    }
    byte[] key = new byte[RegistryLimits.IDEMPOTENCY_KEY_BYTES];
    context.random.nextBytes(key);
    byte[] bytes = RegistryCodec.encode(key, replica.index(), command);
    if (bytes.length > RegistryLimits.MAX_REQUEST_BYTES) {
      reply.refused(
          new Refusal(
              Refusal.Kind.INVALID,
              "the request has %d bytes; the registry takes at most %d"
                  .formatted(bytes.length, RegistryLimits.MAX_REQUEST_BYTES)));
      return;
    }
    Request request = new Request(command, bytes, reply, context.inMillis(REQUEST_MILLIS));
    requests.put(Blob.of(key), request);
    attempt(Blob.of(key), request);
  }

  /**
   * Submits a no-op command. Any response from the registry proves that a quorum is reachable.
   *
   * @param unanswered receives the cause if no response arrives in time
   */
  public void probe(Runnable answered, Consumer<Refusal> unanswered) {
    submit(
        new ClusterCommands.Barrier(),
        Reply.of(
            _ -> answered.run(),
            refusal -> {
              if (refusal.kind() != Refusal.Kind.NO_QUORUM) {
                answered.run();
                return;
              }
              unanswered.accept(
                  new Refusal(
                      Refusal.Kind.NO_QUORUM,
                      "no quorum of voters responded within %d s%s"
                          .formatted(REQUEST_MILLIS / 1_000, unreachable())));
            }));
  }

  private @Nullable Refusal gate(RegistryCommand command) {
    int level = FeatureLevel.requiredOfHosts(replica.view().featureLevel());
    String cause = FeatureLevel.refusal(command, level);
    if (cause == null || !replica.view().created()) {
      return null;
    }
    UpgradeBlockers blockers =
        UpgradeBlockers.of(
            FeatureLevel.requiredBy(command), context, replica.view(), links, topology, voters);
    return new Refusal(Refusal.Kind.REFUSED, cause + "; " + blockers.remedy());
  }

  /** Why the command must wait for a change to the local replica, or null. */
  private @Nullable String prerequisite(RegistryCommand command) {
    RegistryView view = replica.view();
    if (!view.created()) {
      // The registry would refuse a command that overtook the genesis entry.
      boolean early =
          context.options.founding() != null && !(command instanceof ClusterCommands.CreateGenesis);
      return early || FeatureLevel.requiredBy(command) > FeatureLevel.OLDEST
          ? "this host has not received the registry yet"
          : null;
    }
    return view.featureLevel() >= FeatureLevel.OLDEST
            || command instanceof ClusterCommands.RaiseFeatureLevel
            || command instanceof ClusterCommands.Barrier
        ? null
        : "no leader has raised it from feature level %d yet".formatted(view.featureLevel());
  }

  private void attempt(Blob key, Request request) {
    request.attempts++;
    request.attemptNanos = context.inMillis(ATTEMPT_MILLIS);
    Refusal gated = gate(request.command);
    if (gated != null) { // a restore lowered the level since the first attempt
      request.lastError = gated.message();
      return;
    }
    String prerequisite = prerequisite(request.command);
    if (prerequisite != null) {
      request.lastError = prerequisite;
      request.attemptNanos = context.inMillis(RETRY_MILLIS);
      return;
    }
    long id = nextRequestId++;
    NodeId voter = voters.engineFollows() ? null : voters.reachableVoter(request.attempts);
    if (voters.engineFollows() || (voter == null && voters.engineServes())) {
      attempts.put(id, new Attempt(key, null));
      request.sent = true;
      context.out().engineSubmit(id, request.bytes);
      return;
    }
    if (voter == null) {
      request.attemptNanos = context.inMillis(RETRY_MILLIS);
      return;
    }
    attempts.put(id, new Attempt(key, voter));
    request.sent = true;
    topology.send(
        voter,
        Channel.REGISTRY,
        RegistryMessage.newBuilder()
            .setSubmit(
                Submit.newBuilder().setRequestId(id).setCommand(ByteString.copyFrom(request.bytes)))
            .build()
            .toByteArray());
  }

  private void submitted(long requestId, byte[] result) {
    forwarded.committed(requestId, result);
    attempts.remove(requestId); // a local request completes in applied()
  }

  private void submitFailed(long requestId, String cause) {
    forwarded.failed(requestId, cause);
    failed(attempts.remove(requestId), cause);
  }

  private void retryNow(Attempt attempt) {
    Request request = requests.get(attempt.key());
    if (request != null) {
      request.attempts = 0; // start with the leader
      request.attemptNanos = context.now();
    }
  }

  private void failed(@Nullable Attempt attempt, String cause) {
    Request request = attempt == null ? null : requests.get(attempt.key());
    if (attempt == null || request == null) {
      return;
    }
    request.lastError = cause;
    request.attemptNanos = context.inMillis(RETRY_MILLIS);
    Refusal forbidden = Permission.ofWorker(replica.view(), context.self, request.command);
    if (forbidden != null) {
      requests.remove(attempt.key());
      request.reply.refused(forbidden);
    }
  }

  void replied(NodeId from, SubmitReply reply) {
    Attempt attempt = attempts.get(reply.getRequestId());
    if (attempt == null || !from.equals(attempt.voter())) {
      return; // late, or not from whom was asked
    }
    attempts.remove(reply.getRequestId());
    if (!reply.getError().isEmpty()) {
      failed(attempt, reply.getError());
    }
  }

  /** Fails the attempts pending at a disconnected voter, so that they are retried. */
  void linkDown(NodeId peer) {
    for (Attempt attempt : List.copyOf(attempts.values())) {
      if (peer.equals(attempt.voter())) {
        failed(attempt, "the link to " + peer.shortForm() + " was lost");
      }
    }
    attempts.values().removeIf(a -> peer.equals(a.voter()));
  }

  /** Called when the local replica has applied a command. */
  void applied(RegistryReplica.Applied applied) {
    Request request = requests.remove(applied.key());
    attempts.values().removeIf(a -> a.key().equals(applied.key()));
    if (request == null) {
      return;
    }
    switch (applied.result()) {
      case CommandResult.Done done -> request.reply.done(done.answer());
      case CommandResult.Refused refused ->
          request.reply.refused(new Refusal(kind(refused.code()), refused.message()));
    }
  }

  private static Refusal.Kind kind(RefusalCode code) {
    return switch (code) {
      case UNKNOWN -> Refusal.Kind.NOT_FOUND;
      case TOO_LATE -> Refusal.Kind.NO_QUORUM;
      case INVALID -> Refusal.Kind.INVALID;
      case FORBIDDEN -> Refusal.Kind.FORBIDDEN;
      case WRONG_PHASE,
          EXISTS,
          CONFLICT,
          EXHAUSTED,
          TOKEN_EXPIRED,
          TOKEN_USED_UP,
          TOKEN_REVOKED,
          HOST_REVOKED,
          LIMIT ->
          Refusal.Kind.REFUSED;
    };
  }

  @Override
  public void runDue() {
    List<Blob> late = new ArrayList<>();
    for (var entry : requests.entrySet()) {
      Request request = entry.getValue();
      if (request.deadlineNanos <= context.now()) {
        late.add(entry.getKey());
      } else if (request.attemptNanos <= context.now()) {
        attempt(entry.getKey(), request);
      }
    }
    for (Blob key : late) {
      Request request = requests.remove(key);
      attempts.values().removeIf(a -> a.key().equals(key));
      if (request != null) {
        request.reply.refused(new Refusal(Refusal.Kind.NO_QUORUM, late(request)));
      }
    }
  }

  private String late(Request request) {
    String within = "within %d s: %s".formatted(REQUEST_MILLIS / 1_000, request.lastError);
    return request.sent
        ? "the outcome is unknown: the registry did not confirm this %s%s; it may still take effect: %s"
            .formatted(within, unreachable(), request.command.retryAdvice())
        : "nothing was changed: the registry could not be reached %s%s; retry when a quorum of"
                .formatted(within, unreachable())
            + " voters can be reached";
  }

  private String unreachable() {
    String names = voters.unreachableVoters();
    return names.isEmpty() ? "" : " (unreachable: " + names + ")";
  }

  @Override
  public long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (Request request : requests.values()) {
      next = Math.min(next, Math.min(request.attemptNanos, request.deadlineNanos));
    }
    return next;
  }
}
