package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encrypted tunnel to a peer.
 *
 * @param driver "kernel", "user" or "clear"
 * @param state "up", "degraded" (only small packets pass), "connecting" or "down"
 * @param mtu the overlay MTU on this path
 * @param pathMtu the largest overlay packet confirmed to pass; 0 if unknown
 * @param rttMillis the lower of the last two measurements; -1 if unknown
 * @param lossPercent over recent probes; -1 if unknown
 * @param spiIn 0 if none
 * @param spiOut 0 if none
 * @param rekeyedAt ISO 8601; null before the first key exchange
 * @param roamedTo the peer's observed address and port, if used instead of {@code address}
 * @param path "direct", "relay", or "tls" for the direct TLS link
 * @param via the names of the relays, in order
 * @param overTls whether any hop uses a TLS link
 */
public record TunnelView(
    String peer,
    String address,
    String driver,
    String state,
    int mtu,
    int pathMtu,
    double rttMillis,
    int lossPercent,
    long spiIn,
    long spiOut,
    @Nullable String rekeyedAt,
    long txPackets,
    long rxPackets,
    long txBytes,
    long rxBytes,
    long replayDrops,
    long authDrops,
    @Nullable String roamedTo,
    @Nullable String lastError,
    String path,
    List<String> via,
    boolean overTls) {}
