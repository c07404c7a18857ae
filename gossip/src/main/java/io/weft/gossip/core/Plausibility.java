package io.weft.gossip.core;

import io.weft.gossip.wire.MemberItem;
import org.jspecify.annotations.Nullable;

/**
 * Refuses counters that jump further than they can have gone. Each is held against what is known
 * here, never against the highest that was heard: that could be driven up step by step, to where
 * nobody who comes later believes it.
 */
final class Plausibility {
  /**
   * A generation is about the wall clock's milliseconds: one that is 139 years later than this
   * node's start is nobody's.
   */
  static final long MAX_GENERATION_LEAD = 1L << 42;

  /** So many lives a member may have begun above the one that is known, however late that is. */
  private static final long MAX_GENERATION_STEP = 1L << 10;

  /** A refutation each second for eighteen hours, none of which was heard here. */
  static final long MAX_INCARNATION_STEP = 1L << 16;

  /** A thousand writes a second for 35 years. */
  static final long MAX_VERSION_STEP = 1L << 40;

  /**
   * Whose word it is. Each is believed further than the one before, so that a member can outbid all
   * that others believe of it, and is believed then.
   */
  enum Word {
    HEARSAY(1),
    OF_THIS_NODE(2),
    FIRST_HAND(4);

    private final long lead;

    Word(int leads) {
      lead = leads * MAX_GENERATION_LEAD;
    }
  }

  private final long startGeneration;
  private long refused;

  Plausibility(long startGeneration) {
    this.startGeneration = startGeneration;
  }

  /** How many were refused. */
  long refused() {
    return refused;
  }

  /** Whether a member can be so, of which that is known, or nothing. */
  boolean admits(MemberItem item, @Nullable MemberItem known, Word word) {
    if (known != null && item.generation() == known.generation()) {
      return counted(word != Word.HEARSAY || !leaps(item, known));
    }
    return counted(
        item.generation() - startGeneration <= word.lead
            || (known != null && item.generation() - known.generation() <= MAX_GENERATION_STEP));
  }

  /** Whether an owner can have written so far, of which that much is held. */
  boolean admitsVersion(long head, long heldHead) {
    return counted(head - heldHead <= MAX_VERSION_STEP);
  }

  /** Whether, within one life, the incarnation is too far above the known one for hearsay. */
  static boolean leaps(MemberItem item, MemberItem known) {
    return item.incarnation() - known.incarnation() > MAX_INCARNATION_STEP;
  }

  private boolean counted(boolean plausible) {
    if (!plausible) {
      refused++;
    }
    return plausible;
  }
}
