package io.weft.raft.scenario;

import io.atomix.protocols.raft.RaftServer;
import io.weft.raft.store.Forgotten;
import java.util.concurrent.Callable;

/** Patch 18: a had a longer log than it has now, and all others would vote for it. */
public final class StandWithLess implements Callable<String> {
  @Override
  public String call() throws Exception {
    try (Member a = new Member(new Forgotten(7, 4), "a", "b", "c")) {
      a.othersAnswer = true;
      a.runtime.runUntil(() -> a.raft.getRole() == RaftServer.Role.LEADER, 60_000);
      return "leads: " + (a.raft.getRole() == RaftServer.Role.LEADER);
    }
  }
}
