package io.weft.raft.scenario;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.weft.raft.store.Forgotten;
import java.util.concurrent.Callable;

/** Patch 15: a had a log, and begins anew. Some have less than it had, and ask for its vote. */
public final class VoteOfOneThatForgot implements Callable<String> {
  @Override
  public String call() throws Exception {
    return "older: %s, shorter: %s, the same: %s, newer: %s"
        .formatted(votes(9, 3), votes(6, 4), votes(7, 4), votes(1, 5));
  }

  private static boolean votes(long lastIndex, long lastTerm) throws Exception {
    try (Member a = new Member(new Forgotten(7, 4), "b")) {
      return a.ask(
              VoteResponse.class,
              "Vote",
              VoteRequest.builder()
                  .withTerm(9)
                  .withCandidate(MemberId.from("b"))
                  .withLastLogIndex(lastIndex)
                  .withLastLogTerm(lastTerm)
                  .build())
          .voted();
    }
  }
}
