package io.weft.overlay.agent.control;

import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Another member's last known address.
 *
 * @param address the address for datagrams and links
 * @param id the member's ID, or null if unknown, as when a join response did not name it
 */
public record KnownPeer(PeerAddress address, @Nullable NodeId id) {}
