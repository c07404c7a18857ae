package io.weft.overlay.registry.atomix;

import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.weft.overlay.registry.atomix.proto.MembershipCall;
import io.weft.overlay.registry.atomix.proto.MembershipReply;
import io.weft.security.identity.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Handles requests to remove a member. Followers forward them to the leader. */
final class Departures {
  /**
   * The limit on pending barriers, needed because a member can name arbitrary nodes. Legitimate
   * load stays below it.
   */
  static final int MAX_BARRIERS = 256;

  private final RaftContext raft;
  private final Proposer proposer;
  private final Peers peers;
  private final Supplier<List<NodeId>> unreachable;

  /**
   * Members with a pending leadership barrier. Per term, since an old barrier may never complete.
   */
  private record Barriers(long term, Set<String> members) {}

  private Barriers barriers = new Barriers(0, new HashSet<>());

  Departures(RaftContext raft, Proposer proposer, Peers peers, Supplier<List<NodeId>> unreachable) {
    this.raft = raft;
    this.proposer = proposer;
    this.peers = peers;
    this.unreachable = unreachable;
  }

  long committedIndex() {
    return raft.getCommitIndex();
  }

  /** Removes a member. A reply without a refusal means that the removal is committed. */
  CompletableFuture<MembershipReply> leave(MembershipCall request) {
    RaftMember member = Members.read(request.getMember());
    long knownIndex = Bounds.count(request.getIndex(), "index");
    if (raft.getRole() != RaftServer.Role.LEADER) {
      return forward(request);
    }
    if (!isMember(member)) {
      return confirmRemoved(member);
    }
    // The request may predate the member's last join.
    if (knownIndex < configuration().index()) {
      return CompletableFuture.completedFuture(
          withCommitted(refusal(RaftError.Type.CONFIGURATION_ERROR)));
    }
    if (!hasQuorumWithout(member)) {
      return CompletableFuture.completedFuture(refusal(RaftError.Type.CONFIGURATION_ERROR));
    }
    return raft.getRaftRole()
        .onLeave(LeaveRequest.builder().withMember(member).build())
        .thenApply(Frames::writeMembership);
  }

  /**
   * Forwards a removal to the leader. This bypasses Atomix, whose request cannot carry the index.
   */
  private CompletableFuture<MembershipReply> forward(MembershipCall request) {
    RaftMember leader = raft.getLeader();
    MembershipReply none = refusal(RaftError.Type.NO_LEADER);
    return leader == null || raft.getRole() == RaftServer.Role.INACTIVE
        ? CompletableFuture.completedFuture(none)
        : peers.leave(leader.memberId(), request).exceptionally(_ -> none);
  }

  /**
   * Confirms a repeated request, for which Atomix fails to build a response. The requester will
   * discard its log, on which a later leader may rely after readmitting it, so a barrier first
   * proves that this node still leads (INV-RAFT-1). Any host can repeat the request, hence one
   * barrier at a time per member.
   */
  private CompletableFuture<MembershipReply> confirmRemoved(RaftMember member) {
    if (barriers.term() != raft.getTerm()) {
      barriers = new Barriers(raft.getTerm(), new HashSet<>());
    }
    Set<String> pending = barriers.members();
    String id = member.memberId().id();
    if (pending.size() >= MAX_BARRIERS || !pending.add(id)) {
      return CompletableFuture.completedFuture(refusal(RaftError.Type.PROTOCOL_ERROR));
    }
    return proposer
        .barrier()
        .whenComplete((_, _) -> pending.remove(id))
        .thenApply(passed ->
            passed && !isMember(member) && isCommitted()
                ? withCommitted(MembershipReply.getDefaultInstance())
                : refusal(RaftError.Type.PROTOCOL_ERROR));
  }

  /** Omits an uncommitted configuration, since a later join might reuse its index. */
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

  private boolean isMember(RaftMember member) {
    return configuration().members().stream()
        .anyMatch(m -> Frames.sameMember(m.memberId(), member.memberId()));
  }

  /**
   * Whether the other voters have a reachable quorum. A configuration applies before it commits, so
   * one without a live quorum cannot be undone.
   */
  private boolean hasQuorumWithout(RaftMember member) {
    List<NodeId> remaining =
        configuration().members().stream()
            .filter(m -> m.getType() == RaftMember.Type.ACTIVE)
            .filter(m -> !Frames.sameMember(m.memberId(), member.memberId()))
            .map(m -> Members.node(m.memberId()))
            .toList();
    return 2 * unreachable.get().stream().filter(remaining::contains).count() < remaining.size();
  }

  private boolean isCommitted() {
    return committedIndex() >= configuration().index();
  }

  private Configuration configuration() {
    return raft.getCluster().getConfiguration();
  }
}
