package io.weft.gossip.core;

import io.weft.gossip.MemberState;

/**
 * Flap damping, as for routes (RFC 2439), but applied by the flapping node itself. A node with
 * intermittent or partial connectivity could refute forever, churning every view. It can detect
 * this: too many of its probes get no direct ack, and it is accused far more often than others.
 * After a few refutations it stops until it has been healthy for the hold time. Only a member can
 * revive itself (INV-MEM-3), so all views agree without any state on peers.
 *
 * <p>A healthy node always refutes: it restarted or paused, or the accuser is at fault. Damping
 * does not start in small clusters, or when widespread accusations point to the network. Since the
 * signals can be wrong, the node refutes once more after {@value #MAX_HOLDS} hold times.
 */
final class FlapDamper {
  /** Up to this size, one or two bad paths dominate a node's statistics. */
  static final int SMALL_CLUSTER = 12;

  /** EWMA weight of a probe in the ack rate. */
  private static final double WEIGHT = 1 / 4.0;

  private static final double MIN_ACK_RATE = 0.6;

  /** Failures refuted before damping starts. Each decays over {@link #DECAY_HOLDS} hold times. */
  private static final int MAX_FAILURES = 2;

  private static final int DECAY_HOLDS = 10;

  private static final int SUSPICIONS_PER_FAILURE = 4;

  /** One hour with the default hold time. */
  private static final int MAX_HOLDS = 120;

  /** Damping requires this many times the average accusation rate. */
  private static final int OUTLIER_FACTOR = 10;

  private final long holdNanos;
  private final long failureNanos;
  private double ackRate = 1;
  private long lastLossyNanos = Long.MIN_VALUE / 2;

  /** When the accumulated penalty will have decayed to zero. */
  private long penaltyEndNanos = Long.MIN_VALUE / 2;

  private boolean damped;

  /** When damping ends regardless of health. */
  private long dampedUntilNanos;

  /** A hold time of 0 disables damping. */
  FlapDamper(long holdMillis) {
    holdNanos = holdMillis * Step.NANOS_PER_MILLI;
    failureNanos = DECAY_HOLDS * holdNanos;
  }

  /** Counts a timely direct ack, an ack over a link, or a reconnect ack when no peer is present. */
  void onAck() {
    ackRate += WEIGHT * (1 - ackRate);
  }

  void onMissedAck(long nowNanos) {
    ackRate -= WEIGHT * ackRate;
    if (isLossy()) {
      lastLossyNanos = nowNanos;
    }
  }

  /** Reduces the penalty when one peer accuses another. */
  void onPeerAccused(long nowNanos, int members) {
    long share = OUTLIER_FACTOR * failureNanos / SUSPICIONS_PER_FAILURE / members;
    penaltyEndNanos = Math.max(nowNanos, penaltyEndNanos - share);
  }

  /**
   * Counts an accusation, and returns whether to withhold the refutation.
   *
   * @param members the cluster size, including this node and failed members
   */
  boolean suppresses(long nowNanos, MemberState reported, int members) {
    if (members <= SMALL_CLUSTER || isStable(nowNanos)) {
      damped = false;
      return false;
    }
    if (damped && nowNanos < dampedUntilNanos) {
      return true;
    }
    if (damped) { // refute once, leaving the penalty at its limit
      damped = false;
      penaltyEndNanos = nowNanos + MAX_FAILURES * failureNanos;
      return false;
    }
    long weight =
        reported == MemberState.SUSPECT ? failureNanos / SUSPICIONS_PER_FAILURE : failureNanos;
    long penaltyEnd = Math.max(penaltyEndNanos, nowNanos) + weight;
    if (penaltyEnd - nowNanos > MAX_FAILURES * failureNanos) {
      damped = true;
      dampedUntilNanos = nowNanos + MAX_HOLDS * holdNanos;
    } else {
      penaltyEndNanos = penaltyEnd;
    }
    return damped;
  }

  /** Ends damping, because a new local item supersedes all accusations. */
  void reset() {
    damped = false;
  }

  private boolean isStable(long nowNanos) {
    return !isLossy() && nowNanos - lastLossyNanos >= holdNanos;
  }

  boolean isLossy() {
    return ackRate < MIN_ACK_RATE;
  }

  boolean isDamped() {
    return damped;
  }
}
