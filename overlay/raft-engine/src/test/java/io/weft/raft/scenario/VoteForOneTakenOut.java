package io.weft.raft.scenario;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import java.util.concurrent.Callable;

/**
 * Patch 14: c, which is not in a's configuration, has the longer log and asks for a's vote; then b
 * asks in the same term.
 */
public final class VoteForOneTakenOut implements Callable<String> {
  @Override
  public String call() throws Exception {
    try (Member a = new Member("a", "b")) {
      String votes = "voted for c: " + votes(a, "c") + ", for b: " + votes(a, "b");
      MemberId kept = a.raft.getMetaStore().loadVote();
      return votes + ", kept: " + (kept == null ? "none" : kept.id());
    }
  }

  private static boolean votes(Member voter, String candidate) throws Exception {
    VoteRequest request =
        VoteRequest.builder()
            .withTerm(5)
            .withCandidate(MemberId.from(candidate))
            .withLastLogIndex(7)
            .withLastLogTerm(4)
            .build();
    return voter.ask(VoteResponse.class, "Vote", request).voted();
  }
}
