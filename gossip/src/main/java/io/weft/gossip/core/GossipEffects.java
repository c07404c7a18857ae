package io.weft.gossip.core;

import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import java.util.function.Supplier;

/**
 * What a step of {@link GossipCore} wants done. The arrays are given away: the core does not touch
 * them again.
 */
public interface GossipEffects {
  /** The source address to give for a datagram that reached this node through a link or relays. */
  PeerAddress RELAYED = PeerAddress.of(new byte[Integer.BYTES], 0);

  /** Send a datagram of at most the configured budget; it may be lost. */
  void sendDatagram(PeerAddress to, byte[] payload);

  /** The same for a known receiver, which the host may reach by another path. */
  default void sendDatagram(NodeId receiver, PeerAddress to, byte[] payload) {
    sendDatagram(to, payload);
  }

  /** A direct probe has timed out. The host may send this ping by any other path that it has. */
  default void retryProbe(NodeId target, Supplier<byte[]> ping) {}

  /** A member's first labels have arrived, for which there is no event. */
  default void labelsReceived(NodeId member) {}

  /** Send over the peer's link, if there is one now; else drop it, the core will come again. */
  void sendLink(NodeId to, byte[] payload);

  /** Tell the host. Events come in order, inside the step that caused them. */
  void emit(GossipEvent event);
}
