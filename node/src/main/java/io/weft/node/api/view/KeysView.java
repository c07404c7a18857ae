package io.weft.node.api.view;

import java.util.List;

/**
 * The keys at work on this node; never a key itself.
 *
 * @param tunnelEpoch how often all hosts were told to replace their tunnel keys
 * @param tunnelRotation the {@link TunnelRotationView#number} of the last rotation that has begun
 */
public record KeysView(
    GossipKeysView gossip,
    List<TunnelKeyView> tunnels,
    long tunnelEpoch,
    long tunnelRotation,
    CaView ca) {}
