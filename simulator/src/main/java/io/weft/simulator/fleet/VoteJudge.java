package io.weft.simulator.fleet;

import io.weft.overlay.registry.atomix.proto.BallotReply;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.raft.store.RaftStore;
import io.weft.raft.store.Vote;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * INV-RAFT-1: a vote is on the disk before its candidate hears of it (Ongaro and Ousterhout, 2014,
 * figure 2). Two leaders come of a forgotten vote only when a voter starts anew in the midst of one
 * election, which is too rare to wait for.
 */
final class VoteJudge {
  private VoteJudge() {}

  /** A host's engine says something to another. */
  static void sends(FleetHost host, NodeId to, byte[] message) {
    try {
      BallotReply reply = Frame.parseFrom(message).getVoteReply();
      if (!reply.getGranted()) {
        return;
      }
      Vote saved = RaftStore.savedVote(host.disk().log(host.disk().era()));
      if (saved.term() <= reply.getTerm() && !saved.equals(new Vote(reply.getTerm(), to.hex()))) {
        host.fleet
            .judge()
            .violated(
                "INV-RAFT-1",
                host,
                "its vote for %s in term %d is not on its disk"
                    .formatted(to.shortForm(), reply.getTerm()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("what an engine has just written cannot be read", e);
    }
  }
}
