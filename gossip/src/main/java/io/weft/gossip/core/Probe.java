package io.weft.gossip.core;

import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One probe, from its ping until it is acknowledged or discarded. */
final class Probe {
  enum Reason {
    /** The target's turn in the round. Only these probes affect local health. */
    SCHEDULED,
    /** Another member suspects the target. */
    SUSPECTED,
    /** A restricted peer suspects the target, which still counts as alive here. */
    REPORTED,
    /** Another member went silent, and the target may have failed with it. */
    CORRELATED,
    /**
     * The target's link closed. Links close for many reasons, so silence alone is no accusation.
     */
    LINK_LOST
  }

  /** Echoed in the ack. */
  final long sequence;

  final NodeId target;
  final long generation;
  final long incarnation;

  /** This node's item as sent in the ping; null if the target already had it. */
  final @Nullable MemberItem introduction;

  final long sentNanos;

  /** Deadline for a direct ack. */
  final long directNanos;

  /** Deadline for any ack. */
  final long finalNanos;

  final Reason reason;

  boolean indirectSent;

  /** Whether the target's host has refused a connection since the ping. */
  boolean refused;

  /** Whether the probe has timed out. It is kept because a late ack still gives an RTT sample. */
  boolean timedOut;

  /** Maintained by {@link OpenProbes}. */
  @Nullable Probe next;

  private final List<NodeId> helpers = new ArrayList<>(0);
  private final List<NodeId> nacked = new ArrayList<>(0);

  Probe(
      long sequence,
      MemberItem target,
      @Nullable MemberItem introduction,
      long sentNanos,
      long directNanos,
      long finalNanos,
      Reason reason) {
    this.sequence = sequence;
    this.target = target.id();
    this.generation = target.generation();
    this.incarnation = target.incarnation();
    this.introduction = introduction;
    this.sentNanos = sentNanos;
    this.directNanos = directNanos;
    this.finalNanos = finalNanos;
    this.reason = reason;
  }

  void addHelper(NodeId helper) {
    helpers.add(helper);
  }

  /** Whether this peer was sent the ping, or a request for it. */
  boolean involves(NodeId peer) {
    return target.equals(peer) || helpers.contains(peer);
  }

  int helperCount() {
    return helpers.size();
  }

  /** Returns true for a helper's first nack. */
  boolean nack(NodeId helper) {
    return helpers.contains(helper) && !nacked.contains(helper) && nacked.add(helper);
  }

  boolean anyNacked() {
    return !nacked.isEmpty();
  }

  /** Whether every helper sent a nack, which shows that this node can receive. */
  boolean allNacked() {
    return anyNacked() && nacked.size() == helpers.size();
  }

  /** Whether this probe is active and targets the suspect's current incarnation. */
  boolean isProbing(MemberEntry suspect) {
    return !timedOut
        && reason != Reason.LINK_LOST
        && target.equals(suspect.id())
        && matches(suspect.item);
  }

  /** Whether the target's process is gone. A nack shows that this node is not the isolated one. */
  boolean showsExit() {
    return timedOut && refused && (helpers.isEmpty() || anyNacked());
  }

  /** False if the target has restarted or refuted since the ping. */
  boolean matches(MemberItem now) {
    return generation == now.generation() && incarnation == now.incarnation();
  }
}
