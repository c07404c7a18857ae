package io.weft.gossip.link;

import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/** The I/O that a {@link LinkCore} step requests. */
public interface LinkEffects {

  /** Opens a link; a null {@code expected} accepts any member. */
  void dial(long linkId, PeerAddress to, @Nullable NodeId expected);

  void close(long linkId);

  /** Sets the peer's active link. A replacement is not preceded by {@link #linkDown}. */
  void linkUp(NodeId peer, long linkId);

  /** The peer no longer has a link. */
  void linkDown(NodeId peer, String cause);

  /** The peer has no link, and its host refused a new connection. */
  default void refused(NodeId peer) {}
}
