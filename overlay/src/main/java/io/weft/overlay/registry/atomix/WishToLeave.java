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
 * That one member be taken out, over all tries. A try may reach the leader when the member is in
 * again. So each names an entry that was committed while the wish stood, and a leader refuses it if
 * the members have changed since.
 */
final class WishToLeave {
  /** No member joins by the first entry; 0 would stand for any configuration. */
  private static final long FIRST_INDEX = 1;

  private final RaftMember member;
  private final CompletableFuture<Forgotten> out;
  private long knownIndex;

  /**
   * One that nobody has heard yet.
   *
   * @param committedIndex the last entry that is known to be committed, 0 for none
   * @param out gets the entry by which the member is out; the wish stands until it is done
   */
  WishToLeave(NodeId node, long wallMillis, long committedIndex, CompletableFuture<Forgotten> out) {
    this.member =
        new DefaultRaftMember(
            Members.id(node), RaftMember.Type.ACTIVE, Instant.ofEpochMilli(wallMillis));
    this.knownIndex = Math.max(FIRST_INDEX, committedIndex);
    this.out = out;
  }

  /**
   * One try; it goes on at once, one time, where a refusal says which configuration to name.
   *
   * @param failed is run when the try has ended without success
   */
  void ask(Function<MembershipCall, CompletableFuture<MembershipReply>> voter, Runnable failed) {
    ask(voter, () -> ask(voter, failed, failed), failed);
  }

  private void ask(
      Function<MembershipCall, CompletableFuture<MembershipReply>> voter,
      Runnable outdated,
      Runnable failed) {
    long namedIndex = knownIndex;
    var _ =
        voter
            .apply(Frames.write(MembershipCall.Change.LEAVE, member, namedIndex, 0))
            .whenComplete(
                (reply, error) -> {
                  if (out.isDone()) {
                    return; // what is told now may be the configuration that has it in again
                  }
                  if (error != null) {
                    failed.run();
                    return;
                  }
                  var told = reply.getConfiguration();
                  if (!reply.hasRefusal()) {
                    out.complete(new Forgotten(told.getIndex(), told.getTerm()));
                  } else if (told.getIndex() > namedIndex) {
                    knownIndex = Math.max(knownIndex, told.getIndex());
                    outdated.run();
                  } else {
                    failed.run();
                  }
                });
  }
}
