package io.weft.security.tunnel;

import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/** An input to {@link TunnelKeyCore}. */
public sealed interface TunnelKeyInput {
  /** An authenticated link opened. Always starts a new exchange. */
  record PeerUp(NodeId peer) implements TunnelKeyInput {}

  /** The link closed. The keys stay, since the tunnel may still work. */
  record PeerDown(NodeId peer) implements TunnelKeyInput {}

  /** The peer left or was revoked. Removes all its keys. */
  record PeerGone(NodeId peer) implements TunnelKeyInput {}

  /** A message arrived on the peer's link. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Message(NodeId peer, byte[] payload) implements TunnelKeyInput {}

  /**
   * Rekeys one peer, or all if null. An exchange in progress may predate the request, so another
   * follows it.
   */
  record Rekey(@Nullable NodeId peer) implements TunnelKeyInput {}

  /** A routine {@link Rekey} of all peers. Overlapping requests are delayed by up to 20 s. */
  record Rotate() implements TunnelKeyInput {}

  /** Traffic sent to a peer since the last report. */
  record Sent(NodeId peer, long packets, long bytes) implements TunnelKeyInput {}

  /** The core's deadline has passed. */
  record Timer() implements TunnelKeyInput {}
}
