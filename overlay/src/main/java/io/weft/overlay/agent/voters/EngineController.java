package io.weft.overlay.agent.voters;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.EngineTask;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.agent.replication.LocalCa;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CaCommands;
import io.weft.overlay.registry.ClusterCommands;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.Pem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings this host's own engine in line with what the registry says of who votes, which the leader
 * decides (see {@link VoterController}). The leader founds the cluster too, and shares the CA's key
 * among those who vote.
 */
public final class EngineController implements Controller {
  /** How often the leader looks at its voters, and every host at itself. */
  static final long LOOK_MILLIS = 500;

  /** A task of the engine that failed is tried again after this time. */
  static final long RETRY_MILLIS = 2_000;

  /** The pause before an engine that its disk stopped is restarted. */
  private static final long REOPEN_MILLIS = 5_000;

  /** No leader was heard of for so long: perhaps this voter is one no more. */
  static final long LOST_MILLIS = 20_000;

  /** A voter that nobody lets go asks ever more rarely, down to once in 32 s and what it takes. */
  static final int MAX_DOUBLINGS = 4;

  private final HostContext context;
  private final Directory directory;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final VoterController controller;
  private final LocalCa localCa;
  private final DemotionDetector demotion;
  private final PendingVoters pending;
  private @Nullable EngineTask running;
  private boolean asked;
  private boolean genesisAsked;
  private boolean restartNext;

  /**
   * Whether this host was to vote when it last ran, and has no log now. The others may count on
   * what was in it, so it is no newcomer until they have taken it out (INV-RAFT-1).
   */
  private boolean logLost;

  /** It has run before, and has neither a log nor a copy that says whether it had one. */
  private boolean mayHaveVoted;

  /** The era that the engine was last told of. */
  private long era;

  private long lookNanos;
  private long notBeforeNanos;
  private long ledNanos;
  private int failedLeaves;

  /** A host that neither votes nor is to vote needs no timer for its checks. */
  private boolean bystander;

  public EngineController(Cluster cluster, VoterController controller) {
    this.context = cluster.context();
    this.directory = cluster.directory();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.controller = controller;
    this.localCa = cluster.localCa();
    this.pending = new PendingVoters(cluster);
    this.demotion = new DemotionDetector(context, voters, replica, proposer);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.LinkUp.class, l -> context.out().enginePeer(l.peer(), true));
    bus.on(Signal.LinkDown.class, l -> context.out().enginePeer(l.peer(), false));
    bus.on(HostInput.EngineChanged.class, e -> voters.engineChanged(e.status()));
    bus.on(HostInput.EngineTaskEnded.class, e -> taskEnded(e.task(), e.error()));
    bus.on(HostInput.EngineDiskFailed.class, e -> diskFailed(e.cause()));
    bus.on(Signal.RegistryUpdated.class, _ -> bystander = false);
    bus.onChannel(Channel.RAFT, this::raftMessage);
  }

  /** To Raft this is a crash, and the later restart an ordinary one (INV-RAFT-1). */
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
   * Only hosts that may vote speak to the engine: another could disturb the log. One that was voted
   * out while it was away may still say that it wants out, and so hears that it is.
   */
  private void raftMessage(NodeId peer, byte[] bytes) {
    RegistryView view = replica.view();
    if (view.created()
        && !view.wantedVoters().contains(peer)
        && !voters.status().voterIds().contains(peer)
        && !joins(peer)) {
      context.reject("RAFT_FROM_NO_VOTER");
      context.out().engineReceiveFromOutside(peer, bytes);
      return;
    }
    context.out().engineReceive(peer, bytes);
  }

  @Override
  public void start() {
    lookNanos = context.now();
    notBeforeNanos = context.now();
    ledNanos = context.now();
    demotion.start();
    era = replica.view().era();
    if (context.options.engineHasState()) {
      restartNext = true;
      run(new EngineTask.Restart());
    } else if (mustFound()) {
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

  private boolean mustFound() {
    return context.options.founding() != null && !replica.view().created();
  }

  private void run(EngineTask task) {
    running = task;
    context.out().engineTask(task);
  }

  void taskEnded(EngineTask task, @Nullable String error) {
    if (voters.logFailure() != null && running instanceof EngineTask.Restart) {
      voters.logFailure(null);
      if (error != null && mustFound()) {
        run(new EngineTask.Bootstrap());
        return;
      }
    }
    running = null;
    boolean ok = error == null;
    restartNext =
        switch (task) {
          case EngineTask.Bootstrap t -> ok;
          // What was begun on disk is gone on with; if that fails, join anew, and so by turns.
          case EngineTask.Restart t -> ok;
          case EngineTask.JoinVoters t -> true;
          case EngineTask.LeaveVoters t -> !ok;
          // Where it was in that era already, it runs on.
          case EngineTask.EnterEra t -> ok ? voters.engineServes() : restartNext;
          case EngineTask.RemoveVoter t -> restartNext;
        };
    if (ok && task instanceof EngineTask.EnterEra entered) {
      era = entered.era();
    }
    if (ok) {
      logLost = false; // it has left, or the era is over
      mayHaveVoted = false;
      ledNanos = context.now(); // it has had no time to hear of a leader yet
    }
    failedLeaves = !ok && task instanceof EngineTask.LeaveVoters ? failedLeaves + 1 : 0;
    if (error != null) {
      notBeforeNanos = context.inMillis(RETRY_MILLIS << Math.min(failedLeaves, MAX_DOUBLINGS));
      context.event("registry-engine", task.getClass().getSimpleName(), error);
    }
  }

  /** Whether this host is about to become a voter beside that one: it must hear the log from it. */
  boolean joins(NodeId peer) {
    return running instanceof EngineTask.JoinVoters join && join.voters().contains(peer);
  }

  @Override
  public void runDue() {
    if (lookNanos > context.now()) {
      return;
    }
    lookNanos = context.inMillis(LOOK_MILLIS);
    bystander =
        voters.status().role() == EngineStatus.Role.STOPPED
            && replica.view().created()
            && !replica.view().wantedVoters().contains(context.self);
    pending.refresh();
    if (replica.view().era() > era) {
      if (running == null && notBeforeNanos <= context.now()) {
        run(new EngineTask.EnterEra(replica.view().era()));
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
      ledNanos = context.now();
    }
    demotion.look();
    if (voters.leads()) {
      found();
      controller.choose();
    }
    if (voters.leads() || leaderHasNoKey()) {
      shareCaKey();
    }
    if (running == null && notBeforeNanos <= context.now()) {
      followRegistry();
    }
  }

  @Override
  public boolean isDirty() {
    return lookNanos <= context.now();
  }

  private void found() {
    HostOptions.Founding founding = context.options.founding();
    if (founding == null || replica.view().created() || genesisAsked) {
      return;
    }
    genesisAsked = true;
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
        new Ignored<>(() -> genesisAsked = false));
  }

  /** Every host's part: be what the registry says. */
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
      if (restartNext) {
        run(new EngineTask.Restart());
      } else if (!present.isEmpty()) {
        run(new EngineTask.JoinVoters(present));
      }
      return;
    }
    List<NodeId> actual = voters.status().voterIds();
    boolean stays = wanted.isEmpty() || wanted.contains(context.self);
    // Without a leader for long it may have been taken out while it was away, and know old voters.
    boolean lost = ledNanos + LOST_MILLIS * HostContext.NANOS_PER_MILLI <= context.now();
    boolean out = voters.status().role() == EngineStatus.Role.JOINING || demotion.isProven();
    if (shouldVote && lost && out) {
      // It was taken out, and wanted again before it had ended: it ends now, and joins anew.
      run(new EngineTask.LeaveVoters(List.copyOf(voters.voterHosts().keySet())));
      return;
    }
    if (votes && !stays && (voters.isLeaving() || lost || othersThatGoAreOut(view, actual))) {
      // Only when somebody who stays has the log; the last voter never leaves.
      if (lost || actual.stream().anyMatch(wanted::contains)) {
        run(new EngineTask.LeaveVoters(List.copyOf(voters.voterHosts().keySet())));
      }
      return;
    }
    if (voters.leads()) {
      for (NodeId voter : actual) {
        if (!wanted.contains(voter) && !voter.equals(context.self) && !present(voter)) {
          run(new EngineTask.RemoveVoter(voter));
          return;
        }
      }
    }
  }

  /**
   * Who votes no more but stays a host lets those go first who leave the cluster or are gone. Else
   * the last two voters could be one that stays and one that leaves, and when that one is gone the
   * other has no majority for ever (INV-MEM-5).
   */
  private boolean othersThatGoAreOut(RegistryView view, List<NodeId> actual) {
    return actual.stream()
        .filter(v -> !view.wantedVoters().contains(v) && !v.equals(context.self))
        .allMatch(v -> active(view, v) && present(v));
  }

  private static boolean active(RegistryView view, NodeId id) {
    return view.host(id).map(Host::state).filter(s -> s == HostState.ACTIVE).isPresent();
  }

  private boolean present(NodeId id) {
    return directory.others().stream().anyMatch(m -> m.id().equals(id) && m.present());
  }

  /** Whoever holds the CA's key passes it on then: nobody can join through this leader else. */
  private boolean leaderHasNoKey() {
    return voters.engineFollows()
        && voters
            .status()
            .leader()
            .filter(leader -> replica.view().wrappedCaKey(leader).isEmpty())
            .isPresent();
  }

  /** Gives the CA's key to every voter that lacks it, and to a standby. */
  private void shareCaKey() {
    RegistryView view = replica.view();
    ClusterCa ca = localCa.ca();
    if (ca == null || asked) {
      return;
    }
    List<NodeId> custodians = new ArrayList<>(view.wantedVoters());
    controller.nextStandby().ifPresent(custodians::add);
    for (NodeId host : custodians) {
      Blob key = view.wrappedCaKey(host).isPresent() ? null : localCa.sealed(ca, host);
      if (key != null) {
        asked = true;
        proposer.submit(
            new CaCommands.StoreWrappedCaKey(host, key, view.caRotation().number()),
            new Ignored<>(() -> asked = false));
        return;
      }
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return bystander ? Long.MAX_VALUE : lookNanos;
  }
}
