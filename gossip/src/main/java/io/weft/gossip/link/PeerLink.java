package io.weft.gossip.link;

import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;

/**
 * The status of the link to one peer.
 *
 * @param address the dial address, or the remote address if the peer is not wanted
 * @param backoffUntilNanos the next dial on the caller's clock; 0 if not backing off
 * @param lastError why the last dial or link ended; empty if none has
 */
public record PeerLink(
    NodeId id, PeerAddress address, boolean up, long backoffUntilNanos, String lastError) {}
