package io.weft.gossip.core;

import io.weft.gossip.Member;
import io.weft.gossip.Query;
import io.weft.gossip.QueryResult;
import io.weft.gossip.UserEvent;
import io.weft.security.PublicApi;
import org.jspecify.annotations.Nullable;

/**
 * A change in a {@link GossipCore}'s view. A member's state change can hide or reveal all its
 * records without a {@link RecordChanged}.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or modified
@PublicApi
public sealed interface GossipEvent {

  /** The member after the change. */
  Member member();

  /** A human-readable reason. */
  String cause();

  /** A member was first seen, or returned after leaving. */
  record MemberJoined(Member member, String cause) implements GossipEvent {}

  /** An alive member missed a probe. */
  record MemberSuspected(Member member, String cause) implements GossipEvent {}

  /** A suspected member proved to be alive. */
  record MemberRefuted(Member member, String cause) implements GossipEvent {}

  /** A suspicion timed out, locally or on a reporting peer. */
  record MemberFailed(Member member, String cause) implements GossipEvent {}

  /** A failed member is alive again, and its records are visible. */
  record MemberRejoined(Member member, String cause) implements GossipEvent {}

  /** A member left gracefully or was forced to leave. */
  record MemberLeft(Member member, String cause) implements GossipEvent {}

  /** A member's address, name, labels or reachability changed. Also emitted for this node. */
  record MemberUpdated(Member member, String cause) implements GossipEvent {}

  /**
   * Only a member's generation (restart) or incarnation (refutation) increased. Also emitted for
   * this node.
   */
  record MemberRenewed(Member member, String cause) implements GossipEvent {}

  /** A member was removed from the table, after the retention or expiry time, or to make room. */
  record MemberForgotten(Member member, String cause) implements GossipEvent {}

  /** Another member's record changed; {@code value} is null for a deletion. */
  record RecordChanged(Member member, String key, byte @Nullable [] value, String cause)
      implements GossipEvent {}

  /** Concerns a user event or query, and does not change the view. */
  sealed interface OfUser extends GossipEvent {}

  /** A user event was received or sent locally. Emitted once per event. */
  record UserEventSeen(Member member, UserEvent event, String cause) implements OfUser {}

  /** A query targets this member; reply with {@link GossipInput.Answer}. Emitted once per query. */
  record QuerySeen(Member member, Query query, String cause) implements OfUser {}

  /** A local query completed or timed out. */
  record QueryEnded(Member member, long ticket, QueryResult result, String cause)
      implements OfUser {}

  /** A local event was accepted for broadcast. */
  record Fired(Member member, long ticket, long ltime, String cause) implements OfUser {}

  /** A local event or query was rejected; the cause names the remedy. */
  record NotFired(Member member, long ticket, String cause) implements OfUser {}

  /** The departure has been announced, and the process may exit. */
  record LeaveComplete(Member member, String cause) implements GossipEvent {}
}
