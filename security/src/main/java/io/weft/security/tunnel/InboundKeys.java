package io.weft.security.tunnel;

import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * A peer's inbound SAs in installation order. The peer only moves to newer SAs, so once it uses
 * one, the older ones drain and are removed. Newer, unconfirmed ones stay.
 */
final class InboundKeys {
  /**
   * The limit on a peer's inbound SAs, reached only if links repeatedly break during an exchange.
   */
  static final int MAX = 8;

  private static final long NEVER = Long.MAX_VALUE;

  private final NodeId peer;
  private final SpiPool spis;
  private final List<Inbound> installed = new ArrayList<>();
  private int confirmed;

  /**
   * An inbound SA.
   *
   * @param likelyUnused the peer has since reported sending on an older SA
   */
  private record Inbound(int spi, long removeAtNanos, boolean likelyUnused) {}

  InboundKeys(NodeId peer, SpiPool spis) {
    this.peer = peer;
    this.spis = spis;
  }

  /** The newest association that the peer is known to use; 0 for none. */
  int confirmed() {
    return confirmed;
  }

  void install(SaKeys keys, TunnelKeyEffects out) {
    if (installed.size() == MAX) {
      Inbound evicted = evictionCandidate();
      installed.remove(evicted);
      remove(evicted, out);
    }
    installed.add(new Inbound(keys.spi(), NEVER, false));
    out.installInbound(peer, keys);
  }

  /**
   * The SA to evict. Prefers a draining SA, then the newest that is probably unused, and only then
   * one that the peer may be using.
   */
  private Inbound evictionCandidate() {
    Inbound draining = null;
    Inbound likelyUnused = null;
    for (Inbound each : installed) {
      if (each.removeAtNanos != NEVER
          && (draining == null || each.removeAtNanos < draining.removeAtNanos)) {
        draining = each;
      }
      if (each.likelyUnused) {
        likelyUnused = each;
      }
    }
    if (draining != null) {
      return draining;
    }
    return likelyUnused != null
        ? likelyUnused
        : installed.get(installed.get(0).spi == confirmed ? 1 : 0);
  }

  /**
   * Handles the current SPI in the peer's offer or answer. Older SAs drain, and newer ones never
   * reached the peer. A restarted peer may report 0 while its kernel still uses an old SA, so then
   * only the newest is marked unused.
   */
  void peerSendsOn(int spi, long removeOlderAtNanos) {
    int from = installed.size() - 1;
    if (spi != 0) {
      int at = 0;
      while (at < installed.size() && installed.get(at).spi != spi) {
        at++;
      }
      if (at == installed.size()) {
        return; // from before this host restarted
      }
      confirm(spi, removeOlderAtNanos);
      from = at + 1;
    }
    for (int i = Math.max(0, from); i < installed.size(); i++) {
      Inbound newer = installed.get(i);
      if (newer.spi != confirmed) {
        installed.set(i, new Inbound(newer.spi, newer.removeAtNanos, true));
      }
    }
  }

  /** Confirms that the peer sends on this SA, and schedules the removal of older ones. */
  void confirm(int spi, long removeOlderAtNanos) {
    if (installed.stream().noneMatch(inbound -> inbound.spi == spi)) {
      return; // already evicted; the remaining SAs are newer and must stay
    }
    confirmed = spi;
    int i = 0;
    for (; installed.get(i).spi != spi; i++) {
      Inbound older = installed.get(i);
      installed.set(
          i,
          new Inbound(
              older.spi, Math.min(older.removeAtNanos, removeOlderAtNanos), older.likelyUnused));
    }
    installed.set(i, new Inbound(spi, NEVER, false));
  }

  void removeDrained(long nowNanos, TunnelKeyEffects out) {
    Iterator<Inbound> each = installed.iterator();
    while (each.hasNext()) {
      Inbound inbound = each.next();
      if (inbound.removeAtNanos <= nowNanos) {
        each.remove();
        remove(inbound, out);
      }
    }
  }

  void removeAll(TunnelKeyEffects out) {
    installed.forEach(inbound -> remove(inbound, out));
    installed.clear();
    confirmed = 0;
  }

  long nextDeadlineNanos() {
    long next = NEVER;
    for (Inbound inbound : installed) {
      next = Math.min(next, inbound.removeAtNanos);
    }
    return next;
  }

  private void remove(Inbound inbound, TunnelKeyEffects out) {
    out.removeInbound(peer, inbound.spi);
    spis.release(inbound.spi);
  }
}
