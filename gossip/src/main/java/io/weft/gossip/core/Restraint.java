package io.weft.gossip.core;

import io.weft.gossip.MemberState;

/**
 * Flap damping, as for routes (RFC 2439), but applied by the flapping node itself. A node with
 * intermittent or partial connectivity could refute forever, churning every view. It can detect
 * this: too many of its probes get no direct ack, and it is accused far more often than others.
 * After a few refutations it stops until it has been healthy for the hold time. Only a member can
 * revive itself (INV-MEM-3), so all views agree without any state on peers.
 * <p>A healthy node always refutes: it restarted or paused, or the accuser is at fault. Damping
 * does not start in small clusters, or when widespread accusations point to the network. Since the
 * signals can be wrong, the node refutes once more after {@value #MOST_HOLDS} hold times.
 */
final class Restraint {
  /**
   * Up to this size, one or two bad paths dominate a node's statistics.
   */
  static final int SMALL_CLUSTER = 12;

  /**
   * EWMA weight of a probe in the ack rate.
   */
  private static final double WEIGHT = 1 / 4.0;

  private static final double ENOUGH = 0.6;

  /**
   * Failures refuted before damping starts. Each decays over {@link #FORGIVEN_HOLDS} hold times.
   */
  private static final int FAILURES = 2;

  private static final int FORGIVEN_HOLDS = 10;

  private static final int SUSPICIONS = 4;

  /**
   * One hour with the default hold time.
   */
  private static final int MOST_HOLDS = 120;

  /**
   * Damping requires this many times the average accusation rate.
   */
  private static final int TIMES_OTHERS = 10;

  private final long holdNanos;
  private final long failureNanos;
  private double answered = 1;
  private long badNanos = Long.MIN_VALUE / 2;

  /**
   * When the accumulated penalty will have decayed to zero.
   */
  private long forgivenNanos = Long.MIN_VALUE / 2;

  private boolean waiting;

  /**
   * When damping ends regardless of health.
   */
  private long waitedNanos;

  /**
   * A hold time of 0 disables damping.
   */
  Restraint(long holdMillis) {
    holdNanos = holdMillis * Turn.NANOS_PER_MILLI;
    failureNanos = FORGIVEN_HOLDS * holdNanos;
  }

  /**
   * Counts a timely direct ack, an ack over a link, or a reconnect ack when no peer is present.
   */
  void answered() {
    answered += WEIGHT * (1 - answered);
  }

  void unanswered(long nowNanos) {
    answered -= WEIGHT * answered;
    if (hearsLittle()) {
      badNanos = nowNanos;
    }
  }

  /**
   * Reduces the penalty when one peer accuses another.
   */
  void anotherAccused(long nowNanos, int members) {
    long share = TIMES_OTHERS * failureNanos / SUSPICIONS / members;
    forgivenNanos = Math.max(nowNanos, forgivenNanos - share);
  }

  /**
   * Counts an accusation, and returns whether to withhold the refutation.
   * @param members the cluster size, including this node and failed members
   */
  boolean silences(long nowNanos, MemberState said, int members) {
    if (members <= SMALL_CLUSTER || isWell(nowNanos)) {
      waiting = false;
      return false;
    }
    if (waiting && nowNanos < waitedNanos) {
      return true;
    }
    if (waiting) { // refute once, leaving the penalty at its limit
      waiting = false;
      forgivenNanos = nowNanos + FAILURES * failureNanos;
      return false;
    }
    long weight = said == MemberState.SUSPECT ? failureNanos / SUSPICIONS : failureNanos;
    long forgiven = Math.max(forgivenNanos, nowNanos) + weight;
    if (forgiven - nowNanos > FAILURES * failureNanos) {
      waiting = true;
      waitedNanos = nowNanos + MOST_HOLDS * holdNanos;
    } else {
      forgivenNanos = forgiven;
    }
    return waiting;
  }

  /**
   * Ends damping, because a new local item supersedes all accusations.
   */
  void overtaken() {
    waiting = false;
  }

  private boolean isWell(long nowNanos) {
    return !hearsLittle() && nowNanos - badNanos >= holdNanos;
  }

  boolean hearsLittle() {
    return answered < ENOUGH;
  }

  boolean waits() {
    return waiting;
  }
}
