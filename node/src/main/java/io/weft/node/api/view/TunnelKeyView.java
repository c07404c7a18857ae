package io.weft.node.api.view;

/**
 * The key that this node sends to a peer with.
 *
 * @param peer its identity
 * @param spi which key: each has another
 * @param ageSeconds since it came into use
 * @param packets sent under it
 * @param rotation the {@link TunnelRotationView#number} of the last rotation that is done with the
 *     peer: both ends send with keys that were made after it was asked for
 */
public record TunnelKeyView(String peer, long spi, long ageSeconds, long packets, long rotation) {}
