package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.wire.MemberItem;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides how to respond to gossip about this node (INV-MEM-3). A higher incarnation refutes an
 * accusation. A new generation is needed if no plausible incarnation remains, if the node is
 * reported as left, or if a peer knows a later generation.
 *
 * <p>Two processes with a copied data directory would outbid each other forever. If another address
 * counters a new generation with exactly the next one, it must be live. The process at the higher
 * address then yields until the other fails or leaves.
 */
final class RefutationPolicy {
  enum Action {
    IGNORE,
    REFUTE,
    /** Start a generation above both the local and the reported one. */
    NEW_GENERATION,
    /** Yield the identity to the process at the item's address; returned once. */
    YIELD
  }

  /** The last other address reported for this identity. */
  private @Nullable PeerAddress rivalAddress;

  /** The generation started to outbid that address. */
  private long outbidGeneration = -1;

  private boolean yielded;

  @Nullable PeerAddress yieldedTo() {
    return yielded ? rivalAddress : null;
  }

  /** Yields only to a claim that is {@code authentic}, which is costly to evaluate. */
  Action decide(MemberItem claim, MemberItem self, BooleanSupplier authentic) {
    if (self.state() == MemberState.LEFT || claim.generation() < self.generation()) {
      return Action.IGNORE;
    }
    boolean later = claim.generation() > self.generation();
    boolean present = claim.state() == MemberState.ALIVE || claim.state() == MemberState.SUSPECT;
    if (present
        && !claim.address().equals(self.address())
        && (later || claim.incarnation() >= self.incarnation())) {
      return resolveConflict(claim, self, authentic);
    }
    if (later) {
      yielded = false;
      return Action.NEW_GENERATION;
    }
    if (claim.state() == MemberState.LEFT) {
      return Action.NEW_GENERATION; // nothing else overrides it
    }
    boolean accused =
        claim.incarnation() == self.incarnation() && claim.state() != MemberState.ALIVE;
    if (!accused && claim.incarnation() <= self.incarnation()) {
      return Action.IGNORE;
    }
    MemberItem refuted = self.alive(self.generation(), claim.incarnation() + 1);
    return refuted.incarnation() > MemberItem.MAX_INCARNATION
            || CounterLimits.jumpsTooFar(refuted, self)
        ? Action.NEW_GENERATION
        : Action.REFUTE;
  }

  /** Handles a claim that this identity is at another address. */
  private Action resolveConflict(MemberItem claim, MemberItem self, BooleanSupplier authentic) {
    boolean known = claim.address().equals(rivalAddress);
    if (known && yielded) {
      return Action.IGNORE;
    }
    boolean countered =
        known
            && self.generation() == outbidGeneration
            && claim.generation() == self.generation() + 1;
    rivalAddress = claim.address();
    yielded =
        countered && self.address().compareTo(claim.address()) > 0 && authentic.getAsBoolean();
    outbidGeneration = claim.generation() + 1;
    return yielded ? Action.YIELD : Action.NEW_GENERATION;
  }
}
