package io.weft.overlay.registry.atomix;

import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.weft.overlay.registry.atomix.proto.MembershipCall;
import io.weft.overlay.registry.atomix.proto.MembershipReply;
import io.weft.raft.store.Forgotten;
import io.weft.security.identity.NodeId;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A removal request across its retries. A delayed attempt could arrive after the member rejoined,
 * so each names a committed index, and the leader rejects it if membership has changed since.
 */
final class RemovalRequest {
  private final RaftMember member;
  private final CompletableFuture<Forgotten> removed;
  private long knownIndex;

  /**
   * Creates a request.
   *
   * @param committedIndex the known commit index; 0 for none
   * @param removed completed with the removal's position; the request is active until then
   */
  RemovalRequest(
      NodeId node, long wallMillis, long committedIndex, CompletableFuture<Forgotten> removed) {
    this.member =
        new DefaultRaftMember(
            Members.id(node), RaftMember.Type.ACTIVE, Instant.ofEpochMilli(wallMillis));
    this.knownIndex = committedIndex;
    this.removed = removed;
  }

  /**
   * Makes an attempt, with one immediate retry if the refusal names a newer configuration.
   *
   * @param failed runs if the attempt fails
   */
  void send(Function<MembershipCall, CompletableFuture<MembershipReply>> voter, Runnable failed) {
    send(voter, () -> send(voter, failed, failed), failed);
  }

  private void send(
      Function<MembershipCall, CompletableFuture<MembershipReply>> voter,
      Runnable outdated,
      Runnable failed) {
    long namedIndex = knownIndex;
    var _ =
        voter
            .apply(Frames.write(MembershipCall.Change.LEAVE, member, namedIndex, 0))
            .whenComplete((reply, error) -> {
              if (removed.isDone()) {
                return; // this reply may describe the configuration after a rejoin
              }
              if (error != null) {
                failed.run();
                return;
              }
              var configuration = reply.getConfiguration();
              if (!reply.hasRefusal()) {
                removed.complete(new Forgotten(configuration.getIndex(), configuration.getTerm()));
              } else if (configuration.getIndex() > namedIndex) {
                knownIndex = Math.max(knownIndex, configuration.getIndex());
                outdated.run();
              } else {
                failed.run();
              }
            });
  }
}
