package io.weft.vxlan.user;

import io.weft.vxlan.esp.InboundSa;
import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.roaming.PeerLocation;
import io.weft.vxlan.scope.FrameFilter;
import java.net.InetAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of one queue's SAs, published atomically to its thread.
 *
 * @param outbound by the peer's underlay address
 * @param inbound by SPI
 */
record TunnelTable(AddressTable<Path> outbound, SpiTable inbound) {

  /**
   * A peer's outbound state. Without an SA nothing is sent. With a link, packets go to that node
   * over TLS.
   */
  record Path(
      PeerCounters counters, PeerLocation where, @Nullable OutboundSa sa, @Nullable String link) {}

  /**
   * A peer's inbound SA; high and low are the halves of its advertised address.
   *
   * @param successor the peer's newest SA, or null if this is it
   * @param filter null unless the peer is a worker
   */
  record Entrance(
      PeerCounters counters,
      PeerLocation where,
      long high,
      long low,
      InboundSa sa,
      @Nullable InboundSa successor,
      @Nullable FrameFilter filter) {
    /** Whether the peer has switched to a newer key, so packets under this one are stale. */
    boolean isDraining() {
      return successor != null && successor.packets() > 0;
    }
  }

  /** An immutable map from SPIs, open addressing, at most half full. */
  static final class SpiTable {
    private final @Nullable Entrance[] entries;

    SpiTable(Map<Integer, Entrance> bySpi) {
      int size = Integer.highestOneBit(Math.max(bySpi.size(), 1) * 4);
      entries = new Entrance[size];
      bySpi.forEach((spi, entrance) -> {
        int at = spi & (size - 1);
        while (entries[at] != null) {
          at = (at + 1) & (size - 1);
        }
        entries[at] = entrance;
      });
    }

    @Nullable Entrance get(int spi) {
      int at = spi & (entries.length - 1);
      for (; ; at = (at + 1) & (entries.length - 1)) {
        Entrance entrance = entries[at];
        if (entrance == null || entrance.sa().spi() == spi) {
          return entrance;
        }
      }
    }
  }

  static TunnelTable of(Map<InetAddress, Path> paths, Map<Integer, Entrance> entrances) {
    return new TunnelTable(new AddressTable<>(paths), new SpiTable(entrances));
  }

  static TunnelTable empty() {
    return of(Map.of(), Map.of());
  }
}
