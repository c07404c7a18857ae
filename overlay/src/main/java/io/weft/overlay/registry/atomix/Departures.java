package io.weft.overlay.registry.atomix;

import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.weft.overlay.registry.atomix.proto.MembershipCall;
import io.weft.overlay.registry.atomix.proto.MembershipReply;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Answers wishes that a member be taken out: the leader decides, the others pass them on. */
final class Departures {
  private final RaftContext raft;
  private final Proposer proposer;
  private final Peers peers;

  /** For whom a proof is under way, and in which term: one of an earlier term may never end. */
  private final Map<String, Long> provingTerms = new HashMap<>();

  Departures(RaftContext raft, Proposer proposer, Peers peers) {
    this.raft = raft;
    this.proposer = proposer;
    this.peers = peers;
  }

  /** The last entry that this voter knows to be committed. */
  long committedIndex() {
    return raft.getCommitIndex();
  }

  /** Takes a member out; an answer without a refusal says that this is committed. */
  CompletableFuture<MembershipReply> leave(MembershipCall wish) {
    RaftMember member = Members.read(wish.getMember());
    long knownIndex = Bounds.count(wish.getIndex(), "index");
    if (raft.getRole() != RaftServer.Role.LEADER) {
      return passOn(wish);
    }
    if (!isIn(member)) {
      return confirmOut(member);
    }
    // It may be older than the member's last join. 0: of a version that does not say.
    if (knownIndex != 0 && knownIndex < configuration().index()) {
      return CompletableFuture.completedFuture(
          withCommitted(refusal(RaftError.Type.CONFIGURATION_ERROR)));
    }
    return raft.getRaftRole()
        .onLeave(LeaveRequest.builder().withMember(member).build())
        .thenApply(Frames::writeMembership);
  }

  /** Not by Atomix, whose request has no place for the index. */
  private CompletableFuture<MembershipReply> passOn(MembershipCall wish) {
    RaftMember leader = raft.getLeader();
    MembershipReply none = refusal(RaftError.Type.NO_LEADER);
    return leader == null || raft.getRole() == RaftServer.Role.INACTIVE
        ? CompletableFuture.completedFuture(none)
        : peers.leave(leader.memberId(), wish).exceptionally(_ -> none);
  }

  /**
   * A repeated wish finds the member out already, and Atomix fails to build its answer to that. The
   * asker forgets its log on this word, and a later leader may have taken it in and count on that
   * log: so this one first proves that there is none (INV-RAFT-1). Any host may wish itself out, as
   * often as it likes: each gets one proof at a time.
   */
  private CompletableFuture<MembershipReply> confirmOut(RaftMember member) {
    String asker = member.memberId().id();
    Long term = raft.getTerm();
    if (term.equals(provingTerms.put(asker, term))) {
      return CompletableFuture.completedFuture(refusal(RaftError.Type.PROTOCOL_ERROR));
    }
    return proposer
        .barrier()
        .whenComplete((_, _) -> provingTerms.remove(asker, term))
        .thenApply(
            passed ->
                passed && !isIn(member) && isCommitted()
                    ? withCommitted(MembershipReply.getDefaultInstance())
                    : refusal(RaftError.Type.PROTOCOL_ERROR));
  }

  /** A configuration that is not committed is not told: a later join might get its index. */
  private MembershipReply withCommitted(MembershipReply reply) {
    return isCommitted()
        ? reply.toBuilder().setConfiguration(Members.write(configuration())).build()
        : reply;
  }

  private static MembershipReply refusal(RaftError.Type why) {
    return MembershipReply.newBuilder()
        .setRefusal(Frames.refusal(new RaftError(why, null)))
        .build();
  }

  private boolean isIn(RaftMember member) {
    return configuration().members().stream()
        .anyMatch(m -> Frames.sameMember(m.memberId(), member.memberId()));
  }

  private boolean isCommitted() {
    return committedIndex() >= configuration().index();
  }

  private Configuration configuration() {
    return raft.getCluster().getConfiguration();
  }
}
