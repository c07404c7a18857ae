package io.weft.gossip.transport;

import io.weft.gossip.PeerAddress;
import io.weft.security.PublicApi;
import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeId;

/**
 * Receives {@link Transport} events on transport threads, so it must not block. It takes ownership
 * of the arrays.
 */
@PublicApi
public interface TransportListener {

  /** Part of a failed dial's cause if the host responded that nothing listens on the port. */
  String REFUSED = "connection refused";

  /** An unauthenticated datagram arrived. */
  void datagram(PeerAddress from, byte[] payload);

  /** The peer's certificate has a role. Precedes {@link #dialed} or {@link #accepted}. */
  default void certified(NodeId peer, CertifiedRole role) {}

  /** A dial succeeded and the peer is authenticated. */
  void dialed(long linkId, NodeId peer);

  /** A dial has failed. */
  void dialFailed(long linkId, String cause);

  /** An authenticated peer opened a link. */
  void accepted(long linkId, NodeId peer, PeerAddress from);

  /** A peer without a certificate opened a link, which carries only {@link Channel#JOIN}. */
  void acceptedAnonymous(long linkId, PeerAddress from);

  /** A message on an open link. */
  void message(long linkId, Channel channel, byte[] payload);

  /** An open link closed. Not called for failed dials. */
  void closed(long linkId, String cause);
}
