package io.weft.raft.scenario;

import io.atomix.protocols.raft.RaftServer;
import java.util.concurrent.Callable;

/** Patch 16: a, which has entries that it does not know to be committed, is no voter any more. */
public final class LogOfOneThatIsOut implements Callable<String> {
  @Override
  public String call() throws Exception {
    try (Member a = new Member("a", "b", "c")) {
      a.becomeLeader();
      a.othersAnswer = false;
      long _ = a.raft.getLogWriter().getLastIndex();
      a.raft.transition(RaftServer.Role.PASSIVE);
      return "entries are kept: " + (a.raft.getLogWriter().getLastIndex() > 0);
    }
  }
}
