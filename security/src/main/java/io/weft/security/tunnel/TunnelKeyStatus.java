package io.weft.security.tunnel;

import io.weft.security.identity.NodeId;

/**
 * The key state of one tunnel.
 *
 * @param peer the remote host
 * @param linked whether its link is up
 * @param spiIn the newest inbound SA that the peer is known to use; 0 for none
 * @param spiOut the outbound SA; 0 for none
 * @param exchanging whether an exchange is in progress
 * @param keyedAtNanos when the outbound SA became active, on the core's clock; undefined without
 *     one
 * @param rotation the value of {@link TunnelKeyCore#rotations} when this host generated its share
 *     of the keys that both ends now use
 * @param packets sent on the outbound SA
 * @param bytes sent on the outbound SA
 * @param malformed number of malformed messages dropped
 */
public record TunnelKeyStatus(
    NodeId peer,
    boolean linked,
    int spiIn,
    int spiOut,
    boolean exchanging,
    long keyedAtNanos,
    long rotation,
    long packets,
    long bytes,
    long malformed) {}
