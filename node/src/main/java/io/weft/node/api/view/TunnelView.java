package io.weft.node.api.view;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The encrypted tunnel to one peer.
 *
 * @param driver "kernel", "user" or "clear"
 * @param state "up", "degraded" (small packets pass, those of full size do not), "connecting" or
 *     "down"
 * @param mtu bytes an overlay packet may have on this path
 * @param pathMtu bytes of the longest overlay packet that was seen to pass; 0 while none was
 * @param rttMillis the lesser of the last two round trips through the tunnel; -1 while none was
 *     measured
 * @param lossPercent of the last probes; -1 while there were none
 * @param spiIn the SPI we receive on, 0 when none
 * @param spiOut the SPI we send with, 0 when none
 * @param rekeyedAt when the keys were last changed (ISO 8601), null before the first exchange
 * @param replayDrops packets dropped as replayed
 * @param authDrops packets dropped as forged or broken
 * @param roamedTo address and port to which frames go, since the peer's come from there; null while
 *     they go to {@code address}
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
    boolean overTls) {
  /** An older agent reports no path. */
  public TunnelView {
    path = Objects.requireNonNullElse(path, "direct");
    via = List.copyOf(Objects.requireNonNullElse(via, List.of()));
  }

  /** A direct tunnel. */
  public TunnelView(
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
      @Nullable String lastError) {
    this(
        peer,
        address,
        driver,
        state,
        mtu,
        pathMtu,
        rttMillis,
        lossPercent,
        spiIn,
        spiOut,
        rekeyedAt,
        txPackets,
        rxPackets,
        txBytes,
        rxBytes,
        replayDrops,
        authDrops,
        roamedTo,
        lastError,
        "direct",
        List.of(),
        false);
  }
}
