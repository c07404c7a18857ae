package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.budget.Work;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Filters the member items of a peer that {@linkplain GossipEffects#isRestricted speaks only for
 * itself}. It may forward what other members have signed, so tables converge without a trusted
 * peer. Its accusations prompt a probe.
 */
final class RestrictedClaims {
  /**
   * Time for a starting node to contact the live members, before it accepts a restricted peer's
   * claims about the rest.
   */
  private static final long STARTUP_MILLIS = 10_000;

  private final Members members;
  private final ProbeHints hints;
  private final SignedGenerations signatures;
  private long startupEndNanos = Long.MAX_VALUE;

  RestrictedClaims(Members members, ProbeHints hints, SignedGenerations signatures) {
    this.members = members;
    this.hints = hints;
    this.signatures = signatures;
  }

  /**
   * Whether to believe a peer about an owner's events and queries. They are not signed, so a
   * restricted peer can only prompt a request to a peer that is believed.
   */
  static boolean believes(Step step, NodeId peer, NodeId owner) {
    return peer.equals(owner) || !step.out().isRestricted(peer);
  }

  /** Returns what to merge, or null. {@link LocalMember} limits the claims about this node. */
  @Nullable MemberItem filter(Step step, Route route, MemberItem claim, NodeId sender) {
    startupEndNanos = Math.min(startupEndNanos, step.in(STARTUP_MILLIS));
    if (!step.out().isRestricted(sender) || claim.id().equals(members.self().id())) {
      return claim;
    }
    MemberEntry entry = members.get(claim.id());
    if (entry != null && claim.precedence(entry.item) <= 0) {
      confirm(step, entry, claim, sender);
      return null;
    }
    MemberItem item;
    if (entry != null && claim.sameStatement(entry.item)) {
      item = entry.item.with(claim.state(), null);
    } else if ((entry != null || mayAdd(step, claim)) && isAuthentic(step, route, claim, sender)) {
      item = claim.with(claim.state(), null);
    } else {
      return null;
    }
    boolean accuses =
        item.state() == MemberState.SUSPECT
            || (item.state() == MemberState.FAILED && entry != null && entry.present());
    if (!accuses) {
      return item; // DeferredLeaves checks a departure
    }
    hints.report(item.with(MemberState.SUSPECT, sender));
    return item.with(MemberState.ALIVE, null);
  }

  private boolean mayAdd(Step step, MemberItem claim) {
    return (claim.state() != MemberState.FAILED || startupEndNanos <= step.nowNanos())
        && !members.departed().isOver(claim)
        && step.out().mayIntroduce(claim.id());
  }

  private boolean isAuthentic(Step step, Route route, MemberItem claim, NodeId sender) {
    if (!claim.id().equals(sender)) {
      return signatures.mayCheck(step, route, claim) && signatures.isAttested(step, route, claim);
    }
    // Has its own limit, so that a refutation never waits for the checks of records.
    return step.out().admits(sender, Work.SIGNATURE)
        && (claim.attestation() == null || signatures.isAttested(step, route, claim));
  }

  /**
   * Counts the sender as another accuser, if this node's own probe of the suspect has also failed.
   * The confirmation is not gossiped.
   */
  private void confirm(Step step, MemberEntry entry, MemberItem claim, NodeId sender) {
    Suspicion suspicion = entry.suspicion();
    if (suspicion != null
        && suspicion.isAccuser(members.self().id())
        && sender.equals(claim.accuser())
        && claim.precedence(entry.item) == 0
        && !step.out().isUnverified(sender)) {
      var unused = members.index().confirm(entry, sender, step.nowNanos());
    }
  }
}
