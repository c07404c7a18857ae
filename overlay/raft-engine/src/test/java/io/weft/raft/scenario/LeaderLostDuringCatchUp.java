package io.weft.raft.scenario;

import io.atomix.protocols.raft.RaftServer;
import java.util.List;
import java.util.concurrent.Callable;

/** Patch 19: a follower's only heartbeat has a commit index beyond the end of its log. */
public final class LeaderLostDuringCatchUp implements Callable<String> {
  @Override
  public String call() throws Exception {
    try (Member a = new Member("a", "b", "c")) {
      Object _ = a.ask(Object.class, "Append", Member.append(5, "b", 0, 0, 3, List.of()));
      a.runtime.runUntil(() -> a.raft.getLeader() == null, 60_000);
      boolean follows = a.raft.getLeader() != null;
      a.becomeLeader();
      return "follows b: "
          + follows
          + ", campaigns: "
          + (a.raft.getRole() != RaftServer.Role.FOLLOWER);
    }
  }
}
