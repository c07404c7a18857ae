package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.roles.WeftHooks;
import io.weft.overlay.registry.atomix.proto.AppendCall;
import io.weft.overlay.registry.atomix.proto.AppendReply;
import io.weft.raft.RaftRuntime;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership: the leader holds new commands, and a follower that has its whole log
 * campaigns at once. The election is an ordinary one, so safety does not depend on this.
 */
final class LeaderTransfer implements AppendExtension {
  private record Attempt(MemberId target, CompletableFuture<Void> ended) {}

  private final RaftContext raft;
  private final RaftRuntime runtime;
  private final Proposer proposer;
  private final Configurations configurations;
  private final Set<String> willing = new TreeSet<>();
  private @Nullable Attempt attempt;
  private boolean stopping;

  LeaderTransfer(
      RaftContext raft, RaftRuntime runtime, Proposer proposer, Configurations configurations) {
    this.raft = raft;
    this.runtime = runtime;
    this.proposer = proposer;
    this.configurations = configurations;
  }

  /** The responsive voters that would take over, longest log first. */
  Stream<MemberId> successors() {
    return raft.getCluster().getActiveMemberStates().stream()
        .filter(state -> raft.isLeader() && state.getFailureCount() == 0)
        .sorted(Comparator.comparingLong(RaftMemberContext::getMatchIndex).reversed())
        .map(state -> state.getMember().memberId())
        .filter(id -> willing.contains(id.id()));
  }

  /** Gives up leadership if possible, and accepts no transfer from now on. */
  CompletableFuture<Void> beforeStop(long timeoutMillis) {
    stopping = true;
    return resign(timeoutMillis);
  }

  /** Gives up leadership if possible. */
  CompletableFuture<Void> resign(long timeoutMillis) {
    return successors()
        .findFirst()
        .map(target -> begin(target, timeoutMillis))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** Completes when another voter leads, or the attempt has failed. */
  CompletableFuture<Void> begin(MemberId target, long timeoutMillis) {
    if (attempt != null) {
      return attempt.ended();
    }
    Attempt begun = new Attempt(target, new CompletableFuture<>());
    attempt = begun;
    proposer.hold(true);
    var timer = runtime.schedule(Duration.ofMillis(timeoutMillis), this::end);
    var _ = begun.ended().thenRun(timer::cancel);
    WeftHooks.heartbeat(raft);
    return begun.ended();
  }

  /** Stepping down does not end the attempt, since the successor may still need this vote. */
  void onLeaderChanged() {
    willing.clear();
    if (raft.getLeader() != null) {
      end();
    }
  }

  void onUnavailable(MemberId peer) {
    willing.remove(peer.id());
    if (isTarget(peer)) {
      end();
    }
  }

  void end() {
    Attempt ending = attempt;
    if (ending != null) {
      attempt = null;
      proposer.hold(false);
      ending.ended().complete(null);
    }
  }

  @Override
  public void onSend(MemberId to, AppendCall.Builder call) {
    long lastIndex = call.getPrevLogIndex() + call.getEntriesCount();
    call.setCampaign(isTarget(to) && lastIndex == raft.getLogWriter().getLastIndex());
  }

  @Override
  public void onSent(MemberId to, CompletableFuture<AppendReply> response) {
    var _ =
        response.thenAccept(reply -> {
          if (reply.getAcceptsTransfer()) {
            willing.add(to.id());
          } else if (reply.getSucceeded()) {
            onUnavailable(to);
          }
        });
  }

  @Override
  public void onAccepted(AppendCall call, AppendReply.Builder reply) {
    reply.setAcceptsTransfer(mayCampaign());
    if (call.getCampaign()) {
      runtime.execute(() -> {
        if (raft.getTerm() == call.getTerm() && mayCampaign()) {
          raft.transition(RaftServer.Role.CANDIDATE);
        }
      });
    }
  }

  private boolean isTarget(MemberId peer) {
    return attempt != null && Frames.sameMember(attempt.target(), peer);
  }

  private boolean mayCampaign() {
    return !stopping
        && raft.getRole() == RaftServer.Role.FOLLOWER
        && configurations.includesSelf()
        && !WeftHooks.lacksForgotten(raft);
  }
}
