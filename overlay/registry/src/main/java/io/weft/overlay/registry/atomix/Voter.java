package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.impl.WaitingSnapshot;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.roles.WeftHooks;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.weft.overlay.consensus.ConsensusListener;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.consensus.StateMachine;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.overlay.registry.atomix.proto.SubmitReply;
import io.weft.raft.EngineContext;
import io.weft.raft.RaftRuntime;
import io.weft.raft.store.Forgotten;
import io.weft.raft.store.RaftStore;
import io.weft.security.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A running Raft member, confined to the engine thread.
 *
 * <p>It uses Atomix's {@code RaftContext} directly. Atomix's server starts and stops on the common
 * pool, and rejoins on restart, which would bring back a removed voter.
 */
final class Voter {
  private final EngineConfig config;
  private final GuardedRuntime runtime;
  private final Consumer<EngineStatus> publish;
  private final ConsensusListener listener;
  private final MemberId self;
  private final Calls calls;
  private final Quiescence quiescence;
  private final Peers peers;
  private final RaftContext raft;
  private final ElectionTimeout electionTimeout;
  private final Proposer proposer;
  private final CommitLatency latency;
  private final LeaderTransfer transfer;
  private final SlowLeaderDetector slowLeader;
  private final Submissions submissions;
  private final Receiver receiver;
  private final Removals removals;
  private final Configurations configurations;
  private final StatusReport report;
  private RaftRuntime.Cancellable ticker = () -> {};
  private boolean stopped;
  private @Nullable Forgotten removal;
  private boolean muted;

  Voter(
      EngineConfig config,
      GuardedRuntime runtime,
      RaftStore store,
      StateMachine machine,
      ConsensusListener listener,
      Reachability reachability,
      Consumer<EngineStatus> publish) {
    this.config = config;
    this.runtime = runtime;
    this.publish = publish;
    this.listener = listener;
    self = Members.id(config.self());
    var timeouts = new AdaptiveTimeout(config.requestTimeoutMillis(), this::onTimeoutChanged);
    calls = new Calls(runtime, timeouts, this::send);
    quiescence = new Quiescence(config, runtime.monotonicNanos(), new Timers());
    List<AppendExtension> extensions =
        new ArrayList<>(); // they need the context, which needs peers
    peers = new Peers(calls, runtime, quiescence, extensions, this::observeTerm);
    RegistryService service = new RegistryService(machine, listener, runtime::check);
    service.reset();
    RegistryType type = new RegistryType(service);
    raft =
        new RaftContext(
            RegistryType.SERVICE,
            self,
            new LocalMembership(self),
            peers,
            new RaftStorage(store, new LogCodec()),
            type,
            EngineContext::new,
            false);
    electionTimeout = new ElectionTimeout(raft, runtime, config);
    raft.setHeartbeatInterval(Duration.ofMillis(config.heartbeatMillis()));
    configurations = new Configurations(raft, self);
    report = new StatusReport(raft, config.self(), configurations, reachability);
    proposer = new Proposer(raft, peers, self, type, runtime);
    latency = new CommitLatency(raft, runtime, calls, config);
    transfer = new LeaderTransfer(raft, runtime, proposer, configurations);
    slowLeader = new SlowLeaderDetector(config, runtime, timeouts, latency, transfer);
    extensions.addAll(List.of(transfer, slowLeader));
    submissions =
        new Submissions(
            runtime,
            config.submitTimeoutMillis(),
            report::leader,
            report::unreachable,
            this::sendToLeader);
    Departures departures = new Departures(raft, proposer, peers, report::unreachable);
    receiver =
        new Receiver(
            raft,
            configurations,
            peers,
            calls,
            quiescence,
            latency,
            extensions,
            proposer,
            departures,
            runtime,
            this::send);
    removals = new Removals(config, runtime, departures, peers, report::unreachable);
    raft.addRoleChangeListener(role -> changed());
    raft.addLeaderElectionListener(member -> changed());
    tick();
  }

  private void onTimeoutChanged(long responseMillis) {
    electionTimeout.follow(responseMillis);
  }

  /** Steps down on seeing a higher term (Raft paper, figure 2). */
  private void observeTerm(long term) {
    if (!stopped && term > raft.getTerm() && term <= raft.getTerm() + Receiver.MAX_TERM_JUMP) {
      raft.setTerm(term);
      raft.transition(RaftServer.Role.FOLLOWER);
    }
  }

  /** Bootstraps a single-voter cluster; completes when it can commit. */
  CompletableFuture<Void> bootstrap() {
    CompletableFuture<Void> ready = new CompletableFuture<>();
    var _ =
        raft.getCluster()
            .bootstrap(Set.of(self))
            .whenComplete((none, error) -> {
              if (error != null) {
                ready.completeExceptionally(error);
                return;
              }
              raft.awaitState(RaftContext.State.READY, state -> ready.complete(null));
              electSelfIfAlone();
            });
    return ready;
  }

  /** Resumes the role in the stored configuration. */
  void resume() {
    configurations.recoverFromLog();
    raft.transition(raft.getCluster().getMember().getType());
    electSelfIfAlone();
  }

  /** Whether the newest configuration includes this node, so that others may rely on its log. */
  boolean isInConfiguration() {
    configurations.recoverFromLog();
    return configurations.includesSelf();
  }

  /** Whether this node acts as a voter, by a configuration that need not be committed. */
  boolean votes() {
    return switch (raft.getRole()) {
      case FOLLOWER, CANDIDATE, LEADER -> voters().contains(config.self());
      case INACTIVE, PASSIVE, PROMOTABLE -> false;
    };
  }

  /** Persists the current configuration; Atomix persists only committed ones. */
  void saveConfiguration() {
    configurations.save();
  }

  CompletableFuture<Void> join(List<NodeId> voters) {
    configurations.recoverFromLog();
    CompletableFuture<Void> joined = new CompletableFuture<>();
    join(voters, joined);
    contactUnknown(voters);
    return joined;
  }

  /**
   * Atomix resumes a join only through the voters in its configuration, which may all have left. A
   * leader that admits this node through another voter sends it the current configuration.
   */
  private void contactUnknown(List<NodeId> contacts) {
    List<NodeId> unknown = contacts.stream().filter(id -> !voters().contains(id)).toList();
    RaftMember member = raft.getCluster().getMember();
    if (stopped || member.getType() != RaftMember.Type.PROMOTABLE || unknown.isEmpty()) {
      return;
    }
    for (NodeId contact : unknown) {
      var _ = peers.join(Members.id(contact), JoinRequest.builder().withMember(member).build());
    }
    var _ =
        runtime.schedule(
            Duration.ofMillis(config.electionTimeoutMillis() * 2), () -> contactUnknown(unknown));
  }

  private void join(List<NodeId> voters, CompletableFuture<Void> joined) {
    var _ =
        raft.getCluster()
            .join(voters.stream().map(Members::id).toList())
            .whenComplete((none, error) -> {
              if (error == null) {
                raft.awaitState(RaftContext.State.READY, state -> joined.complete(null));
              } else {
                // For example, a concurrent configuration change. The caller enforces the
                // timeout.
                var _ =
                    runtime.schedule(
                        Duration.ofMillis(config.electionTimeoutMillis()),
                        () -> {
                          if (!stopped && !votes()) {
                            join(voters, joined);
                          }
                        });
              }
            });
  }

  private void electSelfIfAlone() {
    if (raft.getCluster().getActiveMemberStates().isEmpty()
        && !WeftHooks.lacksForgotten(raft)
        && raft.getCluster().getMember().getType() == RaftMember.Type.ACTIVE
        && raft.getRole() == RaftServer.Role.FOLLOWER) {
      raft.transition(RaftServer.Role.CANDIDATE);
    }
  }

  /** Completes when the removal commits, or fails on timeout. */
  CompletableFuture<Void> remove(NodeId member, long timeoutMillis) {
    return removals.remove(member, timeoutMillis, List.of()).thenApply(removal -> null);
  }

  /**
   * Removes this node. Also contacts the given voters, since a node removed while offline no longer
   * hears from a leader.
   *
   * @return the position of the removal in the log
   */
  CompletableFuture<Forgotten> leave(List<NodeId> voters, long timeoutMillis) {
    TreeSet<NodeId> others = new TreeSet<>(voters());
    others.addAll(voters);
    others.remove(config.self());
    quiescence.wake(runtime.monotonicNanos());
    // A transfer ends inside an Atomix listener, which must not be reentered.
    return transfer
        .resign(config.electionTimeoutMillis())
        .thenComposeAsync(
            _ -> removals.remove(config.self(), timeoutMillis, List.copyOf(others)),
            runtime::execute);
  }

  CompletableFuture<byte[]> submit(byte[] command) {
    quiescence.wake(runtime.monotonicNanos());
    return submissions.submit(command);
  }

  CompletableFuture<Void> handOver() {
    quiescence.wake(runtime.monotonicNanos());
    return transfer.beforeStop(config.electionTimeoutMillis());
  }

  boolean receive(NodeId from, byte[] message, boolean outside) {
    return receiver.receive(Members.id(from), message, outside);
  }

  void peerUp(NodeId peer) {
    receiver.resetBackoff(Members.id(peer));
    wakeFor(peer);
  }

  void peerDown(NodeId peer) {
    MemberId member = Members.id(peer);
    calls.fail(member);
    transfer.onUnavailable(member);
    MemberId leader = report.leader();
    if (leader != null && Frames.sameMember(leader, member)) {
      quiescence.onLeaderDisconnected(runtime.monotonicNanos());
    }
    wakeFor(peer);
  }

  /** Ends an idle period if the peer is a voter. */
  void wakeFor(NodeId peer) {
    if (raft.getCluster().getMemberState(Members.id(peer)) != null) {
      quiescence.wake(runtime.monotonicNanos());
    }
  }

  /** Stops sending and fails pending commands, because the log is unwritable. */
  void mute() {
    muted = true;
    submissions.failAll("the registry's log on this host cannot be written");
  }

  /** Stops the voter. No flush is needed, because acknowledged entries are already durable. */
  void stop() {
    if (stopped) {
      return;
    }
    stopped = true;
    removals.stop();
    transfer.end();
    ticker.cancel();
    submissions.failAll("the Raft engine is stopping");
    calls.failAll();
    raft.transition(RaftServer.Role.INACTIVE);
    proposer.forgetSession();
    raft.getCluster().close();
    raft.close();
  }

  /** The entry with which this node, as leader, committed its own removal; otherwise null. */
  @Nullable Forgotten removal() {
    return removal;
  }

  /** The voters in the newest configuration, sorted. */
  List<NodeId> voters() {
    return configurations.voters();
  }

  private CompletableFuture<SubmitReply> sendToLeader(
      MemberId leader, Submissions.Pending pending) {
    return Frames.sameMember(leader, self)
        ? proposer.propose(pending.command)
        : peers.submit(leader, pending.command, pending.remainingMillis());
  }

  private void send(MemberId to, Frame frame) {
    if (!stopped && !muted) {
      listener.send(Members.node(to), frame.toByteArray());
      if (frame.getAppend().getEntriesCount() > 0) {
        runtime.execute(this::saveLog);
      }
    }
  }

  /** Syncs the leader's log after sending, in parallel with its followers and once per batch. */
  private void saveLog() {
    if (!stopped) {
      latency.syncLog();
    }
  }

  private void changed() {
    if (stopped || muted) {
      return;
    }
    if (raft.getRole() != RaftServer.Role.LEADER) {
      proposer.forgetSession();
    }
    quiescence.onLeaderChanged(runtime.monotonicNanos());
    publish.accept(report.now());
    slowLeader.onLeaderChanged();
    transfer.onLeaderChanged();
    submissions.leaderChanged();
  }

  /** Polls indexes and membership, for which Atomix has no events. */
  private void tick() {
    quiescence.tick(runtime.monotonicNanos(), followersInSync());
    switch (raft.getRole()) {
      case LEADER -> slowLeader.tickAsLeader();
      case FOLLOWER, CANDIDATE -> slowLeader.tickAsFollower();
      case INACTIVE, PASSIVE, PROMOTABLE -> {}
    }
    boolean removedLeader =
        raft.getRole() == RaftServer.Role.LEADER
            && !configurations.includesSelf()
            && raft.getCommitIndex() >= raft.getCluster().getConfiguration().index();
    if (removedLeader) {
      Configuration without = raft.getCluster().getConfiguration();
      removal = new Forgotten(without.index(), without.term());
      raft.transition(RaftServer.Role.INACTIVE);
    }
    WaitingSnapshot.apply(raft);
    publish.accept(report.now());
  }

  private OptionalInt followersInSync() {
    long last = raft.getLogWriter().getLastIndex();
    if (raft.getRole() != RaftServer.Role.LEADER
        || raft.getCommitIndex() < last
        || slowLeader.isSurveying()) {
      return OptionalInt.empty();
    }
    List<RaftMemberContext> followers = raft.getCluster().getRemoteMemberStates();
    for (RaftMemberContext follower : followers) {
      if (follower.getMatchIndex() < last
          || follower.getFailureCount() > 0
          || calls.timeoutMillis(follower.getMember().memberId()) > config.requestTimeoutMillis()) {
        return OptionalInt.empty();
      }
    }
    return OptionalInt.of(followers.size());
  }

  private final class Timers implements Quiescence.Timers {
    @Override
    public void tickIn(long millis) {
      ticker.cancel();
      if (!stopped) {
        ticker = runtime.schedule(Duration.ofMillis(millis), Voter.this::tick);
      }
    }

    @Override
    public void periodicHeartbeats(boolean on) {
      WeftHooks.periodicHeartbeats(raft, on);
    }

    @Override
    public void sendHeartbeat() {
      WeftHooks.singleHeartbeat(raft);
    }

    @Override
    public void awaitLeader(double factor) {
      electionTimeout.restart(factor);
    }
  }
}
