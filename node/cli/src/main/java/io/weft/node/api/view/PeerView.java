package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The paths to one peer.
 *
 * @param udp "up" or "down": whether it responds over UDP
 * @param tcp "up", "connecting" or "down": the direct TLS link
 * @param rttMillis the last measured round trip; -1 if unknown
 * @param backoffUntil the time (ISO 8601) of the next attempt while the link is down, else null
 * @param via the names of the hosts that relay the link, in order; empty if it is direct or down
 */
public record PeerView(
    String id,
    String address,
    String udp,
    String tcp,
    double rttMillis,
    @Nullable String backoffUntil,
    @Nullable String lastError,
    List<String> via) {}
