package io.weft.security.tunnel;

import io.weft.security.identity.NodeId;

/**
 * The I/O that {@link TunnelKeyCore} requests. Effects must complete in order: INV-SEC-3 requires
 * installing an inbound SA before sending the message that lets the peer use it.
 */
public interface TunnelKeyEffects {
  /** Sends a best-effort message over the peer's link. */
  void send(NodeId peer, byte[] payload);

  /** Returns 0 if a key exchange may start now, and otherwise the time to wait. */
  default long admitExchangeNanos() {
    return 0;
  }

  /**
   * The multiplier for key exchange timeouts while this host is starved of CPU. Each step reads it,
   * and a lower value also shortens running timeouts.
   */
  default int stretch() {
    return 1;
  }

  /** Adds an inbound SA, keeping the existing ones. */
  void installInbound(NodeId peer, SaKeys keys);

  /** Switches outbound traffic to this SA. */
  void useOutbound(NodeId peer, SaKeys keys);

  /** Removes an inbound SA, so that its packets are dropped. */
  void removeInbound(NodeId peer, int spi);

  /** Removes an outbound SA that was replaced, or whose peer is gone. */
  void removeOutbound(NodeId peer, int spi);
}
