package io.weft.overlay.agent.hosts;

import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.endpoint.Detachments;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.hosts.RoleRules;
import io.weft.overlay.registry.state.Requester;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Leaves gracefully: detaches endpoints, releases blocks, hands over the vote, announces the
 * departure and exits.
 *
 * <p>Endpoints go before blocks because quarantine starts when the release commits, and a lagging
 * or paused host could use the addresses past its end (INV-IPAM-2). The registry is probed first,
 * so that nothing is lost if it is unavailable (design/registry.md).
 */
public final class LeaveController implements Controller {
  /**
   * How long the caller waits for the handover, and how long a host that has not finished joining
   * the voters must be dispensable before it exits without a confirmed removal.
   */
  static final long HANDOVER_MILLIS = 15_000;

  /** How long a voter must be dispensable before it exits without a confirmed removal. */
  static final long UNCONFIRMED_MILLIS = 60_000;

  /** The timeout for removing the endpoints' interfaces. */
  static final long EMPTY_MILLIS = Detachments.REMOVE_MILLIS;

  /** How long to wait for a CA rotation, which the previous host's leave may have begun. */
  static final long ROTATION_MILLIS = 30_000;

  /** The poll interval after the handover timeout. */
  static final long POLL_MILLIS = 500;

  private enum Phase {
    STAYING,
    PROBING,
    /** Without a certificate of the new CA, this host could not hand its vote over. */
    AWAITING_CA,
    EMPTYING,
    RELEASING,
    HANDING_OVER,
    ANNOUNCING,
    GONE
  }

  private final HostContext context;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final EndpointController endpoints;
  private final ExclusionController exclusion;
  private Phase phase = Phase.STAYING;
  private long rotationDeadlineNanos;
  private long emptyDeadlineNanos = Long.MAX_VALUE;
  private long checkedIndex = -1;
  private long handoverDeadlineNanos = Long.MAX_VALUE;
  private long dispensableSinceNanos = Long.MAX_VALUE;
  private final PendingRelease pendingRelease;
  private @Nullable Reply<NodeId> reply;

  public LeaveController(
      ClusterContext cluster, EndpointController endpoints, ExclusionController exclusion) {
    this.exclusion = exclusion;
    this.context = cluster.context();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.endpoints = endpoints;
    this.pendingRelease = new PendingRelease(context, proposer, endpoints);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.FromGossip.class,
        s -> {
          if (s.event() instanceof GossipEvent.LeaveComplete) {
            onLeaveComplete();
          }
        });
  }

  @Override
  public void start() {
    pendingRelease.start();
  }

  /**
   * Whether a host that has released its blocks must still start. It may have stopped before it
   * handed over its vote or the CA key, on which the remaining hosts depend (INV-MEM-5).
   */
  public static boolean mustResume(RegistryView view, NodeId self, boolean hasRaftLog) {
    return (hasRaftLog && hasActiveHosts(view)) || mustPassCaKey(view, self);
  }

  private static boolean mustPassCaKey(RegistryView view, NodeId self) {
    return new Requester(view, self).leftWithLastCaKey() && hasActiveHosts(view);
  }

  private static boolean hasActiveHosts(RegistryView view) {
    return view.hosts().stream().anyMatch(host -> host.state() == HostState.ACTIVE);
  }

  boolean isUnderWay() {
    return phase != Phase.STAYING;
  }

  /** Replies once the host has left, or with the reason that it cannot. */
  void begin(Reply<NodeId> caller) {
    if (phase == Phase.HANDING_OVER && reply == null && exclusion.isRefused()) {
      reply = caller;
      exit();
      return;
    }
    if (phase != Phase.STAYING) {
      caller.refused(new Refusal(Refusal.Kind.REFUSED, "this host is already leaving"));
      return;
    }
    phase = Phase.PROBING;
    reply = caller;
    rotationDeadlineNanos = context.inMillis(ROTATION_MILLIS);
    if (exclusion.isRefused()) {
      empty();
      return;
    }
    proposer.probe(
        this::empty,
        unanswered -> {
          if (phase == Phase.PROBING) {
            stay(
                unanswered.kind(),
                "cannot leave: failed to release this host's blocks: " + unanswered.message());
          }
        });
  }

  private void empty() {
    if ((phase != Phase.PROBING && phase != Phase.AWAITING_CA) || staysUnsaved()) {
      return;
    }
    if (replica.view().caRotation().isUnderWay() && !exclusion.isRefused()) {
      phase = Phase.AWAITING_CA;
      if (rotationDeadlineNanos <= context.now()) {
        stay(
            Refusal.Kind.REFUSED,
            "the CA is being replaced; leave when 'weft keys' shows that done");
      }
      return;
    }
    CommandResult.Refused needed = RoleRules.strandsWorkers(replica.view().hosts(), context.self);
    if (needed != null && !exclusion.isRefused()) {
      stay(Refusal.Kind.REFUSED, needed.message());
      return;
    }
    // Without its policies, a container would be open on its other networks and published ports.
    List<String> isolated =
        endpoints.all().stream()
            .filter(e ->
                e.isContainer()
                    && replica.policies().in(e.networkName()).selects(e.record().labels()))
            .map(e -> e.record().name())
            .distinct()
            .sorted()
            .toList();
    if (!isolated.isEmpty()) {
      stay(
          Refusal.Kind.REFUSED,
          "cannot leave: that would lift the policies of running containers; first stop or disconnect "
              + InputText.excerpt(String.join(", ", isolated)));
      return;
    }
    phase = Phase.EMPTYING;
    emptyDeadlineNanos = context.inMillis(EMPTY_MILLIS);
    endpoints.close();
    releaseIfEmpty();
  }

  private void releaseIfEmpty() {
    if (!endpoints.nothingLeft()) {
      if (emptyDeadlineNanos <= context.now()) {
        stay(
            Refusal.Kind.FAILED,
            "cannot leave: endpoints were detached, but an interface could not be removed, so this"
                + " host's blocks were not released; check the agent's log, restart the agent to clean up,"
                + " and leave again");
      }
      return;
    }
    if (exclusion.isRefused()) {
      exit(); // the cluster has released its blocks already
      return;
    }
    if (!endpoints.hasGivenBack() && emptyDeadlineNanos > context.now()) {
      return; // addresses returned individually skip the quarantine
    }
    phase = Phase.RELEASING;
    pendingRelease.asked();
    if (staysUnsaved()) {
      endpoints.releaseAsked(pendingRelease.isOpen());
      return;
    }
    proposer.submit(
        new HostCommands.ReleaseHost(context.self),
        Reply.of(
            _ -> handOver(),
            refusal -> {
              if (refusal.kind() == Refusal.Kind.NO_QUORUM) {
                pendingRelease.begin();
              } else if (!pendingRelease.isOpen()) {
                endpoints.releaseAsked(false);
                if (replica.view().caRotation().isUnderWay()) {
                  phase = Phase.AWAITING_CA;
                  return;
                }
              }
              stay(
                  refusal.kind(),
                  "cannot leave: endpoints were detached, but this host's blocks could not be released: "
                      + refusal.message());
            }));
  }

  private boolean staysUnsaved() {
    Refusal unsaved = context.storage.refusal();
    if (unsaved != null) {
      stay(unsaved.kind(), "cannot leave: " + unsaved.message());
    }
    return unsaved != null;
  }

  private void stay(Refusal.Kind kind, String message) {
    phase = Phase.STAYING;
    endpoints.open();
    Reply<NodeId> caller = reply;
    reply = null;
    if (caller != null) {
      caller.refused(new Refusal(kind, message));
    }
  }

  private void handOver() {
    phase = Phase.HANDING_OVER;
    endpoints.close(); // endpoints may remain if an earlier run requested the release
    pendingRelease.end();
    voters.leaving();
    handoverDeadlineNanos = context.inMillis(HANDOVER_MILLIS);
  }

  @Override
  public void runDue() {
    checkedIndex = replica.index();
    switch (phase) {
      case STAYING -> pendingRelease.runDue();
      case AWAITING_CA -> empty();
      case EMPTYING -> releaseIfEmpty();
      default -> {}
    }
    if (mayStay() && released()) {
      // An unacknowledged release has committed, so the blocks may soon be reassigned (INV-IPAM-1).
      context.event(
          "leaving", context.self.shortForm(), "the pending release of its blocks succeeded");
      handOver();
    }
    if (phase != Phase.HANDING_OVER) {
      return;
    }
    if (replica.view().revoked(context.self)) {
      exit();
      return;
    }
    boolean alone =
        voters.status().voterIds().equals(List.of(context.self))
            && voters.voterHosts().isEmpty()
            && !voters.othersPresent()
            // A failed host may only be partitioned, and would be left without a registry.
            && !hasActiveHosts(replica.view());
    boolean late = handoverDeadlineNanos <= context.now();
    dispensableSinceNanos =
        voters.dispensable() ? Math.min(dispensableSinceNanos, context.now()) : Long.MAX_VALUE;
    boolean handedOver = !voters.mayHaveVote() || alone || mayExitUnconfirmed();
    // An engine that waits for its disk is stopped, but may still have a vote.
    if (handedOver && voters.logFailure() == null && !mustPassCaKey(replica.view(), context.self)) {
      phase = Phase.ANNOUNCING;
      context.gossip(new GossipInput.Leave());
    } else if (late) {
      handoverDeadlineNanos = context.inMillis(POLL_MILLIS);
      reportBlocked();
    }
  }

  /**
   * Exiting while still in the Raft configuration is a last resort. This host cannot see pending
   * removals of other voters, after which the quorum may need its vote (INV-MEM-5), so it allows
   * them time to commit or expire.
   */
  private boolean mayExitUnconfirmed() {
    long millis = voters.engineServes() ? UNCONFIRMED_MILLIS : HANDOVER_MILLIS;
    return dispensableSinceNanos <= context.now() - millis * HostContext.NANOS_PER_MILLI;
  }

  @Override
  public boolean isDirty() {
    return phase != Phase.STAYING || checkedIndex != replica.index();
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (pendingRelease.isOpen()) {
      report.accept(
          Problem.fail(
              "leases-unconfirmed",
              "this host assigns no addresses: it was asked to leave or lost its endpoint file, so"
                  + " its blocks may have been released",
              "wait 30 s for a quorum to confirm its leases; if this lasts, connect it to the voters"));
    }
  }

  private void reportBlocked() {
    Reply<NodeId> caller = reply;
    if (caller != null) {
      reply = null;
      caller.refused(new Refusal(Refusal.Kind.NO_QUORUM, blockedMessage()));
    }
  }

  private String blockedMessage() {
    if (voters.dispensable() && !mustPassCaKey(replica.view(), context.self)) {
      return "this host's blocks were released, but its removal from the voters is not confirmed"
          + " yet; keep the agent running until it stops by itself";
    }
    return "this host's blocks were released, but the registry has no quorum without its vote, or no CA key without its copy; the"
        + " agent will stop once other voters are reachable"
        + (voters.status().voterIds().size() == 1
            ? ", or all other hosts are removed with 'weft node remove'"
            : "");
  }

  /** Whether this attempt has not yet sent a release, so a committed one must be earlier. */
  private boolean mayStay() {
    return phase == Phase.STAYING
        || phase == Phase.PROBING
        || phase == Phase.AWAITING_CA
        || phase == Phase.EMPTYING;
  }

  private boolean released() {
    return replica
        .view()
        .host(context.self)
        .filter(host -> host.state() == HostState.LEFT)
        .isPresent();
  }

  void onLeaveComplete() {
    if (phase == Phase.ANNOUNCING) {
      exit();
    }
  }

  private void exit() {
    phase = Phase.GONE;
    Reply<NodeId> caller = reply;
    if (caller != null) {
      caller.done(context.self);
    }
    context.left();
  }

  @Override
  public long nextDeadlineNanos() {
    return switch (phase) {
      case STAYING -> pendingRelease.nextDeadlineNanos();
      case AWAITING_CA -> rotationDeadlineNanos;
      case EMPTYING -> emptyDeadlineNanos;
      case HANDING_OVER -> handoverDeadlineNanos;
      case PROBING, RELEASING, ANNOUNCING, GONE -> Long.MAX_VALUE;
    };
  }
}
