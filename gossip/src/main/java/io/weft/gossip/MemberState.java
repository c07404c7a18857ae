package io.weft.gossip;

/**
 * A member's liveness. For equal generation and incarnation, a later constant overrides an earlier
 * one (SWIM, Das et al. 2002, section 4.2).
 */
public enum MemberState {
  /** Responding to probes, or reported alive by a peer. */
  ALIVE,
  /** Missed a probe, and can refute until the suspicion times out. */
  SUSPECT,
  /** The suspicion timed out. Its records are hidden, and reconnection is retried indefinitely. */
  FAILED,
  /** Left gracefully or was forced to leave. It can return only with a higher generation. */
  LEFT
}
