package io.weft.overlay.registry.atomix;

import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when Raft slows to one heartbeat per election timeout (design/registry.md). It only moves
 * timers, so safety does not depend on it.
 *
 * <pre>
 * ACTIVE        → ANNOUNCING     the leader's followers are in sync, and nothing has woken it
 * ANNOUNCING    → IDLE_LEADER    every follower has accepted an idle heartbeat
 * ACTIVE        → IDLE_FOLLOWER  an idle heartbeat arrived
 * IDLE_FOLLOWER → ACTIVE         an ordinary append, an overdue heartbeat, or link loss
 * the other two → ACTIVE         any wake-up
 * </pre>
 */
final class Quiescence {
  /** The timers that this controls. */
  interface Timers {
    /** Schedules the next {@link #tick}, replacing the pending one. */
    void tickIn(long millis);

    /** Starts or stops the leader's heartbeats at the ordinary rate. */
    void periodicHeartbeats(boolean on);

    void sendHeartbeat();

    /** Restarts a follower's election timer, with the election timeout multiplied by the factor. */
    void awaitLeader(double factor);
  }

  private enum State {
    ACTIVE,
    ANNOUNCING,
    IDLE_LEADER,
    IDLE_FOLLOWER
  }

  // All in election timeouts.
  private static final int QUIET = 5;
  private static final double OVERDUE = 1.2;

  /**
   * The election timeout factor after an overdue heartbeat. The timer then ends 1.6 to 2 timeouts
   * after the last heartbeat, no later than an active follower's.
   */
  private static final double AFTER_OVERDUE = 0.4;

  /**
   * The election timeout factor after link loss: the least that an active follower's timer has
   * left.
   */
  private static final double AFTER_LINK_LOSS = 0.75;

  /** The election timeout factor that keeps the timer from firing before a heartbeat is overdue. */
  private static final double SUSPENDED = 2;

  private final long heartbeatMillis;
  private final long idleMillis;
  private final Timers timers;
  private final Set<String> accepted = new TreeSet<>();
  private State state = State.ACTIVE;
  private long wokenNanos;

  Quiescence(EngineConfig config, long nowNanos, Timers timers) {
    this.heartbeatMillis = config.heartbeatMillis();
    this.idleMillis = config.electionTimeoutMillis();
    this.wokenNanos = nowNanos;
    this.timers = timers;
  }

  /**
   * Runs the timer.
   *
   * @param followers their number, if this voter leads and all are prompt and have its whole log
   */
  void tick(long nowNanos, OptionalInt followers) {
    if (state == State.IDLE_FOLLOWER) {
      resumeElectionTimer(nowNanos, AFTER_OVERDUE);
    } else if (followers.isEmpty()) {
      activate();
    } else if (state == State.ACTIVE && isQuiet(nowNanos)) {
      state = State.ANNOUNCING;
    } else if (state == State.ANNOUNCING && accepted.size() == followers.getAsInt()) {
      state = State.IDLE_LEADER;
      timers.periodicHeartbeats(false);
    }
    if (state == State.IDLE_LEADER) {
      timers.sendHeartbeat();
    }
    timers.tickIn(state == State.IDLE_LEADER ? idleMillis : heartbeatMillis);
  }

  /** Returns to the ordinary rate. A follower requests that in its next response. */
  void wake(long nowNanos) {
    wokenNanos = nowNanos;
    if (state != State.IDLE_FOLLOWER) {
      activate();
    }
  }

  /** The role, term or leader has changed. */
  void onLeaderChanged(long nowNanos) {
    resumeElectionTimer(nowNanos, 1);
  }

  void onLeaderDisconnected(long nowNanos) {
    resumeElectionTimer(nowNanos, AFTER_LINK_LOSS);
  }

  /** Whether the leader marks its heartbeats as idle. */
  boolean announcesIdle() {
    return state == State.ANNOUNCING || state == State.IDLE_LEADER;
  }

  /**
   * Handles the outcome of an append.
   *
   * @param idle whether it was marked as idle
   * @param toleratedMillis 0 after a failure or timeout
   */
  void onResponse(long nowNanos, String follower, boolean idle, long toleratedMillis) {
    if (toleratedMillis < idleMillis) {
      wake(nowNanos);
    } else if (idle && state == State.ANNOUNCING) {
      accepted.add(follower);
    }
  }

  /**
   * Handles an append from the current leader, which has just restarted the election timer.
   *
   * @return the longest heartbeat interval that this follower tolerates; 0 to keep the ordinary one
   */
  long onAppend(long nowNanos, boolean idle) {
    if (idle) {
      state = State.IDLE_FOLLOWER;
      timers.awaitLeader(SUSPENDED);
      timers.tickIn((long) (OVERDUE * idleMillis));
    } else {
      activate();
    }
    return isQuiet(nowNanos) ? idleMillis : 0;
  }

  private boolean isQuiet(long nowNanos) {
    return (nowNanos - wokenNanos) / 1_000_000 >= QUIET * idleMillis;
  }

  private void resumeElectionTimer(long nowNanos, double factor) {
    if (state == State.IDLE_FOLLOWER) {
      timers.awaitLeader(factor);
    }
    wokenNanos = nowNanos;
    activate();
  }

  private void activate() {
    if (state == State.IDLE_LEADER) {
      timers.periodicHeartbeats(true);
    }
    if (state == State.IDLE_LEADER || state == State.IDLE_FOLLOWER) {
      timers.tickIn(heartbeatMillis);
    }
    state = State.ACTIVE;
    accepted.clear();
  }
}
