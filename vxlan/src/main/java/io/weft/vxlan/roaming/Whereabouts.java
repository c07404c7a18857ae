package io.weft.vxlan.roaming;

import io.weft.vxlan.ffi.SocketAddresses;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Where a peer's packets are sent: home, which its signed record names, or to where its newest
 * authentic packet came from (RFC 7296, section 2.23). For one thread; any may ask for {@link
 * #away}. Times are those of {@link System#nanoTime}.
 *
 * <p>ESP does not vouch for a packet's source, so whoever is quicker with a copy could draw the
 * tunnel away. Hence home comes first: anything from its address, by whatever port a NAT has given
 * it, brings the tunnel back, and that leaves only once home has fallen silent
 * (docs/internals/roaming.md).
 */
public final class Whereabouts {
  /** A peer in use is heard more often, so that copies of its packets move nothing. */
  static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Less than Linux's NAT keeps a mapping (30 s), several times the pause between probes. */
  static final long STAY_NANOS = TimeUnit.SECONDS.toNanos(25);

  /** How long the other end may take to leave a relay as well. */
  private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final MemorySegment home;
  private final MemorySegment elsewhere;
  private boolean pinned;
  private long heardAtHomeNanos;
  private long heardElsewhereNanos;
  private volatile @Nullable InetSocketAddress away;

  /** Of a peer that is at home, and has been silent for a while. */
  public Whereabouts(InetSocketAddress home, long nowNanos) {
    Arena arena = Arena.ofAuto();
    this.home = SocketAddresses.encode(arena, home.getAddress(), home.getPort());
    elsewhere = arena.allocate(this.home.byteSize(), 8);
    heardAtHomeNanos = nowNanos - QUIET_NANOS;
  }

  /** A next hop that never roams. */
  public static Whereabouts pinned(InetSocketAddress hop) {
    Whereabouts where = new Whereabouts(hop, 0);
    where.pinned = true;
    return where;
  }

  /**
   * For a tunnel back from a relay, whose last packets would otherwise draw both ends there again.
   */
  public static Whereabouts returned(InetSocketAddress home, long nowNanos) {
    return new Whereabouts(home, nowNanos + RETURN_NANOS);
  }

  /**
   * Takes note of a packet under one of the peer's SPIs.
   *
   * @param source its {@code struct sockaddr}
   * @param newest whether it was authentic, and was sent after all that have come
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

  /** The same of an authentic packet, for one who has no haste. */
  void heard(InetSocketAddress source, long nowNanos) {
    try (Arena arena = Arena.ofConfined()) {
      heard(SocketAddresses.encode(arena, source.getAddress(), source.getPort()), true, nowNanos);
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
