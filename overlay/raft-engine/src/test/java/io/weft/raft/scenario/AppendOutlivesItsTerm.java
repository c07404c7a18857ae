package io.weft.raft.scenario;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.roles.WeftHooks;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import java.util.concurrent.Callable;

/** Patch 20: a is reelected, and then an append from its previous term times out. */
public final class AppendOutlivesItsTerm implements Callable<String> {
  @Override
  public String call() throws Exception {
    try (Member a = new Member("a", "b")) {
      a.becomeLeader();
      a.runtime.runUntil(() -> false, 100);
      a.loseAnswersToEntries = true;
      var _ = a.raft.getLogWriter().append(new InitializeEntry(a.raft.getTerm(), 1));
      WeftHooks.singleHeartbeat(a.raft);
      a.loseAnswersToEntries = false;

      a.raft.transition(RaftServer.Role.CANDIDATE);
      a.becomeLeader();
      a.runtime.runUntil(() -> false, 1_000);
      var b = a.raft.getCluster().getMemberState(MemberId.from("b"));
      long lastResponse = b.getResponseTime();
      a.runtime.runUntil(() -> false, 5_000);
      return a.raft.getRole() + ", sends heartbeats: " + (b.getResponseTime() > lastResponse);
    }
  }
}
