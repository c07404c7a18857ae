package io.weft.overlay.registry.atomix;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.roles.WeftHooks;
import io.weft.raft.RaftRuntime;
import java.time.Duration;

/**
 * Keeps a voter's election timeout at twice the time that {@link Patience} gives an answer, as
 * {@link EngineConfig} has it. When that falls, timers that were set by the longer one are not
 * waited out: the late answers may have come from the end of a cut, or from a leader that has died.
 */
final class ElectionTimeout {
  private final RaftContext raft;
  private final RaftRuntime runtime;
  private final EngineConfig config;

  /** The longest by which a timer may still be running. */
  private long runningMillis;

  ElectionTimeout(RaftContext raft, RaftRuntime runtime, EngineConfig config) {
    this.raft = raft;
    this.runtime = runtime;
    this.config = config;
    follow(config.requestTimeoutMillis());
  }

  /** From now on answers are waited for so long. */
  void follow(long answerMillis) {
    long more = answerMillis - config.requestTimeoutMillis();
    long millis = config.electionTimeoutMillis() + 2 * more;
    raft.setElectionTimeout(Duration.ofMillis(millis));
    if (2 * millis > runningMillis) {
      runningMillis = Math.max(runningMillis, millis);
      return;
    }
    runningMillis = millis;
    WeftHooks.awaitLeaderAnew(raft);
    if (raft.getRole() == RaftServer.Role.CANDIDATE) {
      long term = raft.getTerm();
      var _ = runtime.schedule(Duration.ofMillis(millis), () -> giveUp(term, millis));
    }
  }

  private void giveUp(long term, long afterMillis) {
    if (raft.getRole() == RaftServer.Role.CANDIDATE
        && raft.getTerm() == term
        && runningMillis <= afterMillis) {
      raft.transition(RaftServer.Role.FOLLOWER);
    }
  }
}
