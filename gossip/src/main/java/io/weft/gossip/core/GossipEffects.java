package io.weft.gossip.core;

import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import java.util.function.Supplier;

/**
 * The I/O that a {@link GossipCore} step requests. The implementation takes ownership of the
 * arrays.
 */
public interface GossipEffects {
  /** The source address to give for a datagram that reached this node through a link or relays. */
  PeerAddress RELAYED = PeerAddress.of(new byte[Integer.BYTES], 0);

  /** Sends a best-effort datagram, no larger than the configured budget. */
  void sendDatagram(PeerAddress to, byte[] payload);

  /** Sends a datagram to a known receiver, which the host may reach by another path. */
  default void sendDatagram(NodeId receiver, PeerAddress to, byte[] payload) {
    sendDatagram(to, payload);
  }

  /** A direct probe has timed out. The host may send this ping by any other path that it has. */
  default void retryProbe(NodeId target, Supplier<byte[]> ping) {}

  /** A member's first labels have arrived, for which there is no event. */
  default void labelsReceived(NodeId member) {}

  /** Sends over the peer's link. Without one, drops the message; the core retries. */
  void sendLink(NodeId to, byte[] payload);

  /** Delivers an event, in order and within the step that caused it. */
  void emit(GossipEvent event);
}
