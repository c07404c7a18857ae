package io.weft.overlay.agent.voters;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Backoff;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.consensus.EngineTask;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.Pem;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the local Raft engine with the voter set that {@link VoterController} commits. On the
 * leader, also creates the genesis entry.
 */
public final class EngineController implements Controller {
  static final long CHECK_MILLIS = 500;

  static final long RETRY_MILLIS = 2_000;

  /**
   * The interval between checks when no voter is missing and nothing has changed for one such
   * interval.
   */
  private static final long IDLE_MILLIS = 5_000;

  /** The pause before an engine that its disk stopped is restarted. */
  private static final long REOPEN_MILLIS = 5_000;

  /** After this long without a leader, this voter may have been removed. */
  static final long LOST_MILLIS = 20_000;

  /** Caps the backoff of leave requests. */
  private static final long MAX_RETRY_MILLIS = 32_000;

  private final HostContext context;
  private final PeerAccess access;
  private final Directory directory;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final VoterController controller;
  private final CaKeyDistributor caKey;
  private final DemotionDetector demotion;
  private final PendingVoters pending;
  private @Nullable EngineTask running;
  private boolean genesisProposed;

  /** Whether to try resuming from disk when no other voter is known. */
  private boolean restartNext;

  /**
   * Whether this host was a voter and has lost its log. The others may depend on that log, so they
   * must remove the host before it rejoins (INV-RAFT-1).
   */
  private boolean logLost;

  /** This host ran before, but has neither a log nor a replica that shows whether it voted. */
  private boolean mayHaveVoted;

  /** The engine's current recovery epoch. */
  private long recoveryEpoch;

  /** The last term whose leader was reported. */
  private long reportedTerm;

  private long checkNanos;
  private long notBeforeNanos;
  private long leaderSeenNanos;
  private final Backoff retry = new Backoff(RETRY_MILLIS, MAX_RETRY_MILLIS);

  /**
   * Whether this host is neither a current nor a selected voter, and so needs no timer for its
   * checks.
   */
  private boolean bystander;

  private boolean idle;
  private long idleAfterNanos;

  public EngineController(ClusterContext cluster, VoterController controller) {
    this.context = cluster.context();
    this.access = cluster.access();
    this.directory = cluster.directory();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.controller = controller;
    this.caKey = new CaKeyDistributor(cluster, controller);
    this.pending = new PendingVoters(cluster);
    this.demotion = new DemotionDetector(context, voters, replica, proposer);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.LinkUp.class, l -> context.out().enginePeer(l.peer(), true));
    bus.on(Signal.LinkDown.class, l -> context.out().enginePeer(l.peer(), false));
    bus.on(
        HostInput.EngineChanged.class,
        e -> {
          voters.engineChanged(e.status());
          if (running == null && voters.engineServes()) {
            voters.voteUnknown(false);
          }
          reportLeader(e.status());
          wake();
        });
    bus.on(HostInput.EngineTaskEnded.class, e -> taskEnded(e.task(), e.error()));
    bus.on(HostInput.EngineDiskFailed.class, e -> diskFailed(e.cause()));
    bus.on(
        Signal.RegistryUpdated.class,
        _ -> {
          bystander = false;
          wake();
        });
    bus.on(Signal.MembersChanged.class, _ -> wake());
    bus.on(Signal.PeerChanged.class, p -> peerChanged(p.member()));
    bus.onChannel(Channel.RAFT, this::raftMessage);
  }

  private void reportLeader(EngineStatus status) {
    if (status.leader().isPresent() && status.term() != reportedTerm) {
      reportedTerm = status.term();
      context.event(
          "leader-changed",
          directory.nameOf(status.leader().get()),
          "leads the registry in term " + status.term());
    }
  }

  private void peerChanged(Member member) {
    if (member.state() == MemberState.SUSPECT && voters.status().voterIds().contains(member.id())) {
      context.out().engineSuspect(member.id());
    }
  }

  private void wake() {
    idleAfterNanos = context.inMillis(IDLE_MILLIS);
    if (idle) {
      idle = false;
      checkNanos = context.now();
      leaderSeenNanos = context.now();
    }
  }

  private boolean votersComplete() {
    List<NodeId> wanted = replica.view().wantedVoters();
    return voters.engineFollows()
        && !voters.isLeaving()
        && wanted.size() == voters.status().voters().size()
        && wanted.stream()
            .allMatch(id -> voters.votes(id) && (id.equals(context.self) || present(id)));
  }

  /**
   * Schedules a restart of the engine after a disk error. To Raft this is a crash, and the later
   * restart an ordinary one (INV-RAFT-1).
   */
  private void diskFailed(String cause) {
    voters.logFailure(cause);
    running = null;
    notBeforeNanos = context.inMillis(REOPEN_MILLIS);
  }

  @Override
  public void problems(Consumer<Problem> report) {
    pending.problems(report);
    String cause = voters.logFailure();
    if (cause != null) {
      report.accept(Problem.fail("raft-log-failed", cause, Storage.REMEDY));
    }
  }

  /**
   * Only voters and prospective voters may send Raft messages. Any other host may only ask to
   * leave, which is how a removed voter learns of its removal.
   */
  private void raftMessage(NodeId peer, byte[] bytes) {
    RegistryView view = replica.view();
    if (access.isWorker(peer)
        || (view.created()
            && !view.wantedVoters().contains(peer)
            && !voters.status().voterIds().contains(peer)
            && !awaitsResponse(peer))) {
      context.reject("RAFT_FROM_NO_VOTER");
      context.out().engineReceiveFromOutside(peer, bytes);
      return;
    }
    context.out().engineReceive(peer, bytes);
  }

  @Override
  public void start() {
    checkNanos = context.now();
    notBeforeNanos = context.now();
    leaderSeenNanos = context.now();
    demotion.start();
    recoveryEpoch = replica.view().recoveryEpoch();
    if (context.options.engineHasState()) {
      restartNext = true;
      run(new EngineTask.Restart());
    } else if (mustBootstrap()) {
      run(new EngineTask.Bootstrap());
    } else {
      logLost = replica.view().wantedVoters().contains(context.self);
      mayHaveVoted = context.options.ranBefore() && !replica.view().created();
    }
    if (logLost) {
      context.event(
          "registry-engine",
          "Restart",
          "this host is a voter but has no Raft log: it will rejoin through a quorum of the other"
              + " voters; if there is none, see 'weft registry recover --help'");
    }
  }

  private boolean mustBootstrap() {
    return context.options.founding() != null && !replica.view().created();
  }

  private void run(EngineTask task) {
    running = task;
    if (gainsVote(task)) {
      voters.voteUnknown(true);
    }
    context.out().engineTask(task);
  }

  private static boolean gainsVote(EngineTask task) {
    return task instanceof EngineTask.Restart || task instanceof EngineTask.JoinVoters;
  }

  void taskEnded(EngineTask task, @Nullable String error) {
    if (voters.logFailure() != null && running instanceof EngineTask.Restart) {
      voters.logFailure(null);
      if (error != null && mustBootstrap()) {
        run(new EngineTask.Bootstrap());
        return;
      }
    }
    running = null;
    boolean ok = error == null;
    restartNext =
        switch (task) {
          case EngineTask.Bootstrap t -> ok;
          case EngineTask.Restart t -> ok;
          case EngineTask.JoinVoters t -> true;
          case EngineTask.LeaveVoters t -> !ok;
          // An engine already in that epoch keeps running.
          case EngineTask.EnterEra t -> ok ? voters.engineServes() : restartNext;
          case EngineTask.RemoveVoter t -> restartNext;
        };
    if (ok && task instanceof EngineTask.EnterEra entered) {
      recoveryEpoch = entered.recoveryEpoch();
      reportedTerm = 0;
    }
    if (ok) {
      logLost = false; // it has left, or the epoch has ended
      mayHaveVoted = false;
      // The task can end before the status that shows the vote arrives.
      voters.voteUnknown(gainsVote(task) && !voters.engineServes());
      leaderSeenNanos = context.now(); // allow time to find a leader
    }
    if (!ok && task instanceof EngineTask.LeaveVoters) {
      retry.increase();
    } else {
      retry.reset();
    }
    if (error != null) {
      notBeforeNanos = context.inMillis(retry.millis());
      context.event("registry-engine", task.getClass().getSimpleName(), error);
    }
  }

  /** Whether this host is joining or leaving through the peer, which may no longer be selected. */
  private boolean awaitsResponse(NodeId peer) {
    return (running instanceof EngineTask.JoinVoters join && join.voters().contains(peer))
        || (running instanceof EngineTask.LeaveVoters leave && leave.voters().contains(peer));
  }

  @Override
  public void runDue() {
    if (!isDirty()) {
      return;
    }
    idle = idleAfterNanos <= context.now() && running == null && votersComplete();
    checkNanos = context.inMillis(idle ? IDLE_MILLIS : CHECK_MILLIS);
    bystander =
        voters.status().role() == EngineStatus.Role.STOPPED
            && !voters.mayHaveVote()
            && !caKey.votersNeedOwnKey()
            && replica.view().created()
            && !replica.view().wantedVoters().contains(context.self);
    pending.refresh();
    controller.checkLiveness();
    if (replica.view().recoveryEpoch() > recoveryEpoch) {
      if (running == null && notBeforeNanos <= context.now()) {
        run(new EngineTask.EnterEra(replica.view().recoveryEpoch()));
      }
      return;
    }
    if (voters.logFailure() != null) {
      if (running == null && notBeforeNanos <= context.now() && context.storage.isWritable()) {
        demotion.start();
        run(new EngineTask.Restart());
      }
      return;
    }
    if (voters.engineFollows()) {
      leaderSeenNanos = context.now();
    }
    demotion.check();
    if (voters.leads()) {
      proposeGenesis();
      controller.choose();
    }
    caKey.reconcile();
    if (running == null && notBeforeNanos <= context.now()) {
      followRegistry();
    }
  }

  @Override
  public boolean isDirty() {
    return checkNanos <= context.now() || (idle && voters.isLeaving());
  }

  private void proposeGenesis() {
    HostOptions.Founding founding = context.options.founding();
    if (founding == null || replica.view().created() || genesisProposed) {
      return;
    }
    genesisProposed = true;
    var identity = context.options.identity();
    proposer.submit(
        new ClusterCommands.CreateGenesis(
            identity.cluster(),
            Blob.of(Pem.der(identity.caCertificate())),
            context.self,
            identity.name(),
            founding.wrappedCaKey(),
            founding.quarantineMillis(),
            context.options.maxFeatureLevel()),
        new Ignored<>(() -> genesisProposed = false));
  }

  /** Joins or leaves the voters as the registry specifies. */
  private void followRegistry() {
    if (logLost || (mayHaveVoted && replica.view().wantedVoters().contains(context.self))) {
      List<NodeId> others = List.copyOf(voters.voterHosts().keySet());
      if (!others.isEmpty()) {
        run(new EngineTask.LeaveVoters(others));
      }
      return;
    }
    RegistryView view = replica.view();
    List<NodeId> wanted = view.wantedVoters();
    boolean shouldVote = wanted.contains(context.self) && !voters.isLeaving();
    boolean votes = voters.engineServes();
    if (shouldVote && voters.status().role() == EngineStatus.Role.STOPPED) {
      List<NodeId> present = List.copyOf(voters.voterHosts().keySet());
      // A restart resumes a join through the voters stored on disk, which may have left since.
      if (!present.isEmpty()) {
        run(new EngineTask.JoinVoters(present));
      } else if (restartNext) {
        run(new EngineTask.Restart());
      }
      return;
    }
    if (view.created() && voters.status().role() == EngineStatus.Role.STOPPED) {
      // The leader may have promoted this host before its join timed out.
      if (voters.mayHaveVote() && !voters.voterHosts().isEmpty()) {
        run(new EngineTask.LeaveVoters(List.copyOf(voters.voterHosts().keySet())));
      }
      return;
    }
    List<NodeId> actual = voters.status().voterIds();
    boolean stays = wanted.isEmpty() || wanted.contains(context.self);
    // It may have been removed while down, and hold a stale configuration.
    boolean lost = leaderSeenNanos + LOST_MILLIS * HostContext.NANOS_PER_MILLI <= context.now();
    boolean out = voters.status().role() == EngineStatus.Role.JOINING || demotion.isProven();
    if (shouldVote && lost && out) {
      // Removed, then selected again before it stopped: leave and rejoin.
      run(new EngineTask.LeaveVoters(List.copyOf(voters.voterHosts().keySet())));
      return;
    }
    // Leaving before the replacement votes would leave two voters, which tolerate no failure.
    boolean replaced = wanted.stream().filter(this::present).allMatch(actual::contains);
    if (votes
        && !stays
        && (voters.isLeaving() || lost || (replaced && departingVotersRemoved(view, actual)))) {
      // A remaining voter must have the log; the last voter never leaves.
      if (lost || actual.stream().anyMatch(wanted::contains)) {
        run(new EngineTask.LeaveVoters(List.copyOf(voters.voterHosts().keySet())));
      }
      return;
    }
    if (voters.leads()) {
      for (NodeId voter : actual) {
        if (!wanted.contains(voter)
            && !voter.equals(context.self)
            && (!present(voter) || view.isWorker(voter))) {
          run(new EngineTask.RemoveVoter(voter));
          return;
        }
      }
    }
  }

  /**
   * A demoted voter waits until departing and failed voters are removed. Otherwise one of the last
   * two voters could depart, and the other would lose quorum permanently (INV-MEM-5).
   */
  private boolean departingVotersRemoved(RegistryView view, List<NodeId> actual) {
    return actual.stream()
        .filter(v -> !view.wantedVoters().contains(v) && !v.equals(context.self))
        .allMatch(
            v -> active(view, v) && present(v) && (view.isAdmin(v) || view.isWorker(context.self)));
  }

  private static boolean active(RegistryView view, NodeId id) {
    return view.host(id).map(Host::state).filter(s -> s == HostState.ACTIVE).isPresent();
  }

  private boolean present(NodeId id) {
    return directory.member(id).filter(Member::present).isPresent();
  }

  @Override
  public long nextDeadlineNanos() {
    return bystander ? Long.MAX_VALUE : checkNanos;
  }
}
