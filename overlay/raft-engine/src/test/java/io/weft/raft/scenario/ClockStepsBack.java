package io.weft.raft.scenario;

import io.atomix.protocols.raft.roles.WeftHooks;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;
import java.util.concurrent.Callable;

/** Patch 21: the log's clock steps back by a minute while a's heartbeat is on its way. */
public final class ClockStepsBack implements Callable<String> {
  @Override
  public String call() throws Exception {
    try (Member a = new Member("a", "b")) {
      a.becomeLeader();
      a.runtime.runUntil(() -> false, 1_000);
      var first = (TimestampedEntry) a.raft.getLogWriter().getLastEntry().entry();
      boolean hasLogTime = a.runtime.wallMillis() - first.timestamp() == 1_000;
      WeftHooks.heartbeat(a.raft);
      a.runtime.stepWallClock(-60_000);
      int before = a.appendsSent;
      a.runtime.runUntil(() -> false, 1_000);
      return "first entry has log time: %s, floods b: %s"
          .formatted(hasLogTime, a.appendsSent - before > 100);
    }
  }
}
