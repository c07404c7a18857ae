package io.weft.overlay.registry.atomix;

import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.LeaveResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.storage.system.Configuration;
import java.util.concurrent.CompletableFuture;

/** Answers wishes that a member be taken out: the leader decides, the others pass them on. */
final class Departures {
  private final RaftContext raft;
  private final Proposer proposer;

  Departures(RaftContext raft, Proposer proposer) {
    this.raft = raft;
    this.proposer = proposer;
  }

  /** Takes a member out; an answer without an error says that this is committed. */
  CompletableFuture<LeaveResponse> leave(LeaveRequest request) {
    if (raft.getRole() == RaftServer.Role.LEADER && !isIn(request.member())) {
      return confirmOut(request.member());
    }
    return raft.getRaftRole().onLeave(request);
  }

  /**
   * A repeated wish finds the member out already, and Atomix fails to build its answer to that. The
   * asker forgets its log on this word, and a later leader may have taken it in and count on that
   * log: so this one first proves that there is none (INV-RAFT-1).
   */
  private CompletableFuture<LeaveResponse> confirmOut(RaftMember member) {
    return proposer
        .barrier()
        .thenApply(
            passed -> {
              Configuration now = raft.getCluster().getConfiguration();
              LeaveResponse.Builder answer = LeaveResponse.builder();
              return passed && !isIn(member) && raft.getCommitIndex() >= now.index()
                  ? answer
                      .withStatus(RaftResponse.Status.OK)
                      .withIndex(now.index())
                      .withTerm(now.term())
                      .withTime(now.time())
                      .withMembers(now.members())
                      .build()
                  : answer
                      .withStatus(RaftResponse.Status.ERROR)
                      .withError(RaftError.Type.PROTOCOL_ERROR)
                      .build();
            });
  }

  private boolean isIn(RaftMember member) {
    return raft.getCluster().getConfiguration().members().stream()
        .anyMatch(m -> Frames.sameMember(m.memberId(), member.memberId()));
  }
}
