package io.weft.gossip.link;

import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;

/** An input to {@link LinkCore}. */
public sealed interface LinkInput {

  /** Maintains a link to the peer, or updates its address. */
  record Want(NodeId peer, PeerAddress address) implements LinkInput {}

  /** Closes the peer's link and stops dialling it. */
  record Unwant(NodeId peer) implements LinkInput {}

  /** Dials an address until any peer accepts. */
  record Seed(PeerAddress address) implements LinkInput {}

  /** A dial succeeded. */
  record Dialed(long linkId, NodeId peer) implements LinkInput {}

  /** A dial failed. */
  record DialFailed(long linkId, String cause) implements LinkInput {}

  /** A peer opened an inbound link. */
  record Accepted(long linkId, NodeId peer, PeerAddress from) implements LinkInput {}

  /** An open link closed. */
  record Closed(long linkId, String cause) implements LinkInput {}

  /** Other traffic shows that the peer is alive, which shortens the backoff. */
  record Evidence(NodeId peer) implements LinkInput {}

  /** The core's deadline has passed. */
  record Timer() implements LinkInput {}
}
