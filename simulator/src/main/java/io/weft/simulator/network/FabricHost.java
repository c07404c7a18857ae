package io.weft.simulator.network;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.security.identity.NodeId;

/** A host as the {@link Fabric} sees it. All calls come at the network's virtual time. */
public interface FabricHost {
  /** How a host responds to a connection attempt. */
  enum Door {
    /** The machine is off, so it times out. */
    DEAD,
    /** The process is down, so it is refused. */
    CLOSED,
    /** The process is paused: the kernel accepts, but the handshake stalls. */
    FROZEN,
    OPEN
  }

  Door door();

  NodeId identity();

  /** A datagram to a UDP port of this host. */
  void datagram(PeerAddress from, int port, byte[] bytes);

  /** Computes its side of a TLS handshake, then calls back unless the process has exited. */
  void handshake(Runnable done);

  /** A link that this host dialled is open. */
  void dialed(long linkId, NodeId peer);

  /** A link that this host dialled could not be opened. */
  void dialFailed(long linkId, String cause);

  /** A member opened a link. */
  void accepted(long linkId, NodeId peer, PeerAddress from);

  /** A peer without a certificate opened a link. */
  void joinerAccepted(long linkId, PeerAddress from);

  /** A message on a link, in the order in which it was sent. */
  void message(long linkId, Channel channel, byte[] bytes);

  /** A keepalive was sent or received. */
  default void keepalive() {}

  /** A link closed. */
  void closed(long linkId, String cause);
}
