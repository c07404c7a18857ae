package io.weft.vxlan.roaming;

import io.weft.linux.ffi.SocketAddresses;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Where the encryptor sends a peer's packets: to its advertised address (home), or to the source of
 * its newest authentic packet (RFC 7296, section 2.23). Only {@link #away} is thread-safe.
 *
 * <p>ESP does not authenticate the source, so a raced copy could divert the tunnel. It therefore
 * leaves home only once home is silent, and any packet from there brings it back.
 */
public final class PeerLocation {
  /**
   * How long the home address must be silent before the peer can roam. An active peer sends more
   * often, so copies of its packets change nothing.
   */
  static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * How long a silent roamed address stays in use. This is less than Linux's NAT keeps a mapping
   * (30 s), and several times the probe interval.
   */
  static final long STAY_NANOS = TimeUnit.SECONDS.toNanos(25);

  /** How long the other end may take to leave a relay as well. */
  private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final MemorySegment home;
  private final MemorySegment elsewhere;
  private boolean pinned;
  private long heardAtHomeNanos;
  private long heardElsewhereNanos;
  private volatile @Nullable InetSocketAddress away;

  /** Starts at the peer's home address, as if the peer had been silent for a while. */
  public PeerLocation(InetSocketAddress home, long nowNanos) {
    Arena arena = Arena.ofAuto();
    this.home = SocketAddresses.encode(arena, home.getAddress(), home.getPort());
    elsewhere = arena.allocate(this.home.byteSize(), 8);
    heardAtHomeNanos = nowNanos - QUIET_NANOS;
  }

  /** A next hop that never roams. */
  public static PeerLocation pinned(InetSocketAddress hop) {
    PeerLocation where = new PeerLocation(hop, 0);
    where.pinned = true;
    return where;
  }

  /**
   * Creates the location for a tunnel that has just left a relay. It briefly stays at the home
   * address, so that the last relayed packets cannot divert both ends back to the relay.
   */
  public static PeerLocation returned(InetSocketAddress home, long nowNanos) {
    return new PeerLocation(home, nowNanos + RETURN_NANOS);
  }

  /**
   * Records a packet under one of the peer's SPIs.
   *
   * @param source its {@code struct sockaddr}
   * @param newest whether it was authentic, and was sent after all earlier arrivals
   */
  public void heard(MemorySegment source, boolean newest, long nowNanos) {
    if (SocketAddresses.sameAddress(source, home)) {
      heardAtHomeNanos = nowNanos;
      if (away != null) {
        away = null;
      }
    } else if (!pinned
        && newest
        && nowNanos - heardAtHomeNanos >= QUIET_NANOS
        && SocketAddresses.sameFamily(source, home)) {
      heardElsewhereNanos = nowNanos;
      if (away == null
          || !SocketAddresses.sameAddress(source, elsewhere)
          || !SocketAddresses.samePort(source, elsewhere)) {
        MemorySegment.copy(source, 0, elsewhere, 0, elsewhere.byteSize());
        away = SocketAddresses.decode(elsewhere);
      }
    }
  }

  /** The {@code struct sockaddr} to send to. */
  public MemorySegment destination(long nowNanos) {
    if (away != null && nowNanos - heardElsewhereNanos > STAY_NANOS) {
      away = null;
    }
    return away == null ? home : elsewhere;
  }

  /** Where the last packet was sent or the next will be; null for home. */
  public @Nullable InetSocketAddress away() {
    return away;
  }
}
