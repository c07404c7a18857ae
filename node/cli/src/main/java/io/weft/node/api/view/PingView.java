package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * The result of one probe through a tunnel.
 *
 * @param transport what carries the tunnel on the underlay
 * @param rttMillis null if there was no response
 * @param error the likely cause if there was none
 */
public record PingView(
    String host,
    String address,
    String transport,
    int bytes,
    @Nullable Double rttMillis,
    @Nullable String error) {
  /** The default size of a probe, as an IP packet. */
  public static final int SMALL_BYTES = 64;
}
