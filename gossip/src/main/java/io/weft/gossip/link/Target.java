package io.weft.gossip.link;

import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/** A dial target: a wanted peer, or a seed of unknown identity. */
final class Target {

  /** No deadline. */
  static final long NONE = Long.MAX_VALUE;

  PeerAddress address;
  final @Nullable NodeId expected;

  /** Consecutive failures. */
  int failures;

  boolean waiting;
  long notBeforeNanos;

  /** The dial in progress, or -1. */
  long dialId = -1;

  long dialDeadlineNanos;
  long lastDialNanos = Long.MIN_VALUE;

  /** Whether, and when, evidence of liveness last shortened the backoff. */
  boolean evidenceUsed;

  long evidenceNanos;
  String lastError = "";

  /** The sort key in {@link DialPlan}; {@link #NONE} if unscheduled. */
  long indexedNanos = NONE;

  /** Breaks ties between equal deadlines. */
  final long number;

  Target(PeerAddress address, @Nullable NodeId expected, long number) {
    this.address = address;
    this.expected = expected;
    this.number = number;
  }

  long deadline() {
    if (dialId >= 0) {
      return dialDeadlineNanos;
    }
    return waiting ? notBeforeNanos : NONE;
  }
}
