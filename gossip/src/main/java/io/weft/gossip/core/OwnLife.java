package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.wire.MemberItem;
import org.jspecify.annotations.Nullable;

/**
 * Decides how to respond to gossip about this node (INV-MEM-3). A higher incarnation refutes an
 * accusation. A new generation is needed if no plausible incarnation remains, if the node is
 * reported as left, or if a peer knows a later generation.
 * <p>Two processes with a copied data directory would outbid each other forever. If another address
 * counters a new generation with exactly the next one, it must be live. The process at the higher
 * address then yields until the other fails or leaves.
 */
final class OwnLife {
  enum Answer {
    LET_BE,
    REFUTE,
    /**
     * Start a generation above both the local and the reported one.
     */
    LIVE_ANEW,
    /**
     * Yield the identity to the process at the item's address; returned once.
     */
    GIVE_WAY
  }

  /**
   * The last other address reported for this identity.
   */
  private @Nullable PeerAddress elsewhere;

  /**
   * The generation started to outbid that address.
   */
  private long begunFor = -1;

  private boolean gaveWay;

  @Nullable PeerAddress yieldedTo() {
    return gaveWay ? elsewhere : null;
  }

  Answer to(MemberItem said, MemberItem self) {
    if (self.state() == MemberState.LEFT || said.generation() < self.generation()) {
      return Answer.LET_BE;
    }
    boolean later = said.generation() > self.generation();
    boolean present = said.state() == MemberState.ALIVE || said.state() == MemberState.SUSPECT;
    if (present
        && !said.address().equals(self.address())
        && (later || said.incarnation() >= self.incarnation())) {
      return toOther(said, self);
    }
    if (later) {
      gaveWay = false;
      return Answer.LIVE_ANEW;
    }
    if (said.state() == MemberState.LEFT) {
      return Answer.LIVE_ANEW; // nothing else overrides it
    }
    boolean accused = said.incarnation() == self.incarnation() && said.state() != MemberState.ALIVE;
    if (!accused && said.incarnation() <= self.incarnation()) {
      return Answer.LET_BE;
    }
    MemberItem refuted = self.alive(self.generation(), said.incarnation() + 1);
    return refuted.incarnation() > MemberItem.MAX_INCARNATION || Plausibility.leaps(refuted, self)
        ? Answer.LIVE_ANEW
        : Answer.REFUTE;
  }

  /**
   * Handles a claim that this identity is at another address.
   */
  private Answer toOther(MemberItem said, MemberItem self) {
    boolean known = said.address().equals(elsewhere);
    if (known && gaveWay) {
      return Answer.LET_BE;
    }
    boolean answersHere =
        known && self.generation() == begunFor && said.generation() == self.generation() + 1;
    elsewhere = said.address();
    gaveWay = answersHere && self.address().compareTo(said.address()) > 0;
    begunFor = said.generation() + 1;
    return gaveWay ? Answer.GIVE_WAY : Answer.LIVE_ANEW;
  }
}
