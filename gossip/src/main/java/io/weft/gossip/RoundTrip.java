package io.weft.gossip;

/**
 * The round-trip time between two members.
 *
 * @param millis always positive
 * @param measured true if this node is one of the two and measured it with probes (filtered, and
 *     including the peer's processing time); false if estimated from network coordinates
 */
public record RoundTrip(double millis, boolean measured) {}
