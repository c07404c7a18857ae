package io.weft.overlay.agent.identity;

import com.google.protobuf.ByteString;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.signing.RecordSigner;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.proto.JoinReply;
import io.weft.overlay.agent.proto.Move;
import io.weft.overlay.agent.proto.SightingRequest;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Announces this host's move, stops it if it has moved again, and answers agents that start. */
public final class InstanceController implements Controller {

  /**
   * The minimum interval between events about a refused copy of a host, which a supervisor restarts
   * every few seconds.
   */
  private static final long EVENT_PAUSE_MILLIS = 60_000;

  private final HostContext context;
  private final ClusterContext cluster;
  private final GossipCore gossip;
  private final RecordSigner signer;
  private final TreeMap<NodeId, Long> quietUntilNanos = new TreeMap<>();
  private Instance instance = Instance.UNKNOWN;

  public InstanceController(ClusterContext cluster, GossipCore gossip, RecordSigner signer) {
    this.context = cluster.context();
    this.cluster = cluster;
    this.gossip = gossip;
    this.signer = signer;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(HostInput.Start.class, start -> announce(start.instance()));
    bus.on(Signal.Greeted.class, greeted -> checkSuperseded(greeted.hello().getReceiverMove()));
  }

  @Override
  public void runDue() {
    cluster.links().yielded(gossip.yieldedTo().isPresent());
  }

  @Override
  public boolean isDirty() {
    return gossip.yieldedTo().isPresent() || cluster.links().hasYielded();
  }

  private void announce(Instance started) {
    instance = started;
    if (instance.epoch() == 0) {
      return;
    }
    Move.Builder move =
        Move.newBuilder()
            .setEpoch(instance.epoch())
            .setSignature(ByteString.copyFrom(signer.sign(statement(instance.epoch()))));
    PeerAddress former = instance.movedFrom();
    if (former != null && !former.ip().equals(context.options.address().ip())) {
      move.setFormerIp(ByteString.copyFrom(former.ip().getAddress()));
    }
    cluster.links().fence().moved(context.self, move.build());
  }

  private void checkSuperseded(Move move) {
    if (!instance.halted()
        && move.getEpoch() > instance.epoch()
        && signer.own().verifies(statement(move.getEpoch()), move.getSignature().toByteArray())) {
      context.event(
          "identity-superseded", context.identity.name(), "this host has moved to another machine");
      save(instance.in(Instance.State.SUPERSEDED));
    }
  }

  private static byte[] statement(long epoch) {
    return ("weft instance " + epoch).getBytes(StandardCharsets.US_ASCII);
  }

  /** The response to an agent that is about to start; null unless a member signed the request. */
  public @Nullable JoinReply answer(SightingRequest request, @Nullable String source) {
    NodeId id = Sighting.requester(request, signer);
    RegistryView view = cluster.replica().view();
    // Not a host that has only left, whose vote or CA key may still be needed.
    boolean out = id != null && view.revoked(id);
    if (id == null || (!out && view.host(id).isEmpty() && gossip.member(id).isEmpty())) {
      return null;
    }
    Sighting seen = sighting(id);
    quietUntilNanos.values().removeIf(until -> until <= context.now());
    if (source != null
        && seen.address() != null
        && quietUntilNanos.putIfAbsent(id, context.inMillis(EVENT_PAUSE_MILLIS)) == null) {
      context.event(
          "identity-check",
          cluster.directory().nameOf(id),
          "its data directory, or a copy, is starting at %s; the host %s at %s"
              .formatted(source, seen.alive() ? "is alive" : "was last seen", seen.address()));
    }
    JoinReply.Builder response = seen.encode().toBuilder();
    response.getSightingBuilder().setOut(out);
    return response.build();
  }

  /** This agent's view of a host's liveness, address and instance epoch. */
  public Sighting sighting(NodeId id) {
    long epoch = cluster.links().fence().epoch(id);
    return gossip
        .member(id)
        .map(m ->
            new Sighting(
                id.equals(context.self),
                m.state() == MemberState.ALIVE,
                m.address(),
                m.generation(),
                epoch))
        .orElse(new Sighting(false, false, null, 0, epoch));
  }

  Instance instance() {
    return instance;
  }

  void save(Instance changed) {
    instance = changed;
    context.out().saveInstance(changed);
  }

  Optional<Problem> conflict() {
    return gossip
        .yieldedTo()
        .map(other ->
            Problem.fail(
                "identity-conflict",
                "another agent has this host's key at " + other,
                "on the copy, stop the agent, remove its data directory and run 'weft join'"));
  }

  @Override
  public void problems(Consumer<Problem> report) {
    conflict().ifPresent(report);
    RegistryView view = cluster.replica().view();
    if (view.recoveryEpoch() > 0
        && view.host(context.self).isEmpty()
        && (!view.acceptsUnknownHosts() || cluster.access().isWorker(context.self))) {
      report.accept(
          Problem.fail(
              "not-registered",
              "the recovered registry does not know this host",
              "stop the agent and run 'weft join --renew' with a new token"));
    }
  }
}
