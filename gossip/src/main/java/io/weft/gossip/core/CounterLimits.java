package io.weft.gossip.core;

import io.weft.gossip.wire.MemberItem;
import org.jspecify.annotations.Nullable;

/**
 * Rejects implausible jumps in counters. Limits are relative to local state, never to the highest
 * value received, which an attacker could ratchet up until new members reject it.
 */
final class CounterLimits {
  /**
   * How far a second-hand generation may exceed this node's initial one: 139 years, since
   * generations approximate wall-clock milliseconds.
   */
  static final long MAX_GENERATION_LEAD = 1L << 42;

  /**
   * Among distrusted peers, a higher generation needs its member's signature. The limit (the year
   * 2109) is absolute and ignores the sender, so all nodes accept the same claims.
   */
  static final long MAX_UNSIGNED = MAX_GENERATION_LEAD;

  /**
   * The highest unsigned generation accepted in a claim about this node. It is far above what a
   * trusting peer accepts, and far below the wire format's limit.
   */
  private static final long MAX_OUTBID = 1L << 50;

  /** An increase this small over the known generation is always accepted. */
  private static final long MAX_GENERATION_STEP = 1L << 10;

  /** The largest plausible incarnation jump: one missed refutation per second for 18 hours. */
  static final long MAX_INCARNATION_STEP = 1L << 16;

  /** The largest plausible version jump: a thousand writes a second for 35 years. */
  static final long MAX_VERSION_STEP = 1L << 40;

  /**
   * Each origin has a higher limit than the last, so a member can always outbid any claim about it
   * that others accepted.
   */
  enum Origin {
    SECOND_HAND(1),
    ABOUT_SELF(2),
    FIRST_HAND(4);

    private final long lead;

    Origin(int leads) {
      lead = leads * MAX_GENERATION_LEAD;
    }
  }

  private final long startGeneration;
  private long refused;

  CounterLimits(long startGeneration) {
    this.startGeneration = startGeneration;
  }

  long refused() {
    return refused;
  }

  /** The item's signature, if any, must have been verified. */
  boolean admits(Step step, MemberItem item, @Nullable MemberItem known, Origin origin) {
    if (item.signed() != null) {
      return true;
    }
    if (step.out().distrustsPeers() || (known != null && known.signed() != null)) {
      // Any incarnation is safe, since a new generation overrides it.
      return counted(
          item.generation() <= (origin == Origin.ABOUT_SELF ? MAX_OUTBID : MAX_UNSIGNED)
              || (known != null
                  && known.signed() == null
                  && item.generation() == known.generation()));
    }
    if (known != null && item.generation() == known.generation()) {
      return counted(origin != Origin.SECOND_HAND || !jumpsTooFar(item, known));
    }
    return counted(
        item.generation() - startGeneration <= origin.lead
            || (known != null && item.generation() - known.generation() <= MAX_GENERATION_STEP));
  }

  boolean admitsVersion(long head, long heldHead) {
    return counted(head - heldHead <= MAX_VERSION_STEP);
  }

  /** Whether an incarnation jump within a generation is too large to accept second-hand. */
  static boolean jumpsTooFar(MemberItem item, MemberItem known) {
    return item.incarnation() - known.incarnation() > MAX_INCARNATION_STEP;
  }

  private boolean counted(boolean plausible) {
    if (!plausible) {
      refused++;
    }
    return plausible;
  }
}
