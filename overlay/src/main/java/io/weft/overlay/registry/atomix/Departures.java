package io.weft.overlay.registry.atomix;

import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.weft.overlay.registry.atomix.proto.MembershipCall;
import io.weft.overlay.registry.atomix.proto.MembershipReply;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Answers wishes that a member be taken out: the leader decides, the others pass them on. */
final class Departures {
  /** More than wait at once for honest hosts; a member may name whom it likes. */
  static final int MAX_PROOFS = 256;

  private final RaftContext raft;
  private final Proposer proposer;
  private final Peers peers;

  /** For whom a proof is under way in one term: one of an earlier term may never end. */
  private record Proofs(long term, Set<String> members) {}

  private Proofs proofs = new Proofs(0, new HashSet<>());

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
   * often as it likes: there is one proof at a time for each.
   */
  private CompletableFuture<MembershipReply> confirmOut(RaftMember member) {
    if (proofs.term() != raft.getTerm()) {
      proofs = new Proofs(raft.getTerm(), new HashSet<>());
    }
    Set<String> underWay = proofs.members();
    String id = member.memberId().id();
    if (underWay.size() >= MAX_PROOFS || !underWay.add(id)) {
      return CompletableFuture.completedFuture(refusal(RaftError.Type.PROTOCOL_ERROR));
    }
    return proposer
        .barrier()
        .whenComplete((_, _) -> underWay.remove(id))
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
