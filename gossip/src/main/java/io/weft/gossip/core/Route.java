package io.weft.gossip.core;

import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;

/** How a message arrived, and where its response goes. */
sealed interface Route {
  default boolean relayed() {
    return this instanceof Datagram d && d.from().equals(GossipEffects.RELAYED);
  }

  /** Holds the observed source address, which may differ from the advertised one. */
  record Datagram(PeerAddress from) implements Route {}

  record Link(NodeId peer) implements Route {}
}
