package io.weft.vxlan.roaming;

import io.weft.vxlan.ip.AddressOrder;
import io.weft.vxlan.xfrm.Mapping;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Whereabouts} of peers for one who sees no packets, and only looks from time to time.
 * Does no I/O. Times are those of {@link System#nanoTime}.
 *
 * <p>Nobody listens for a peer at home until it was heard elsewhere. So the first news only begins
 * a watch, and it takes more, after two looks that found home silent, to move the tunnel.
 */
final class Detours {
  /**
   * A peer that is watched: its packets are taken from any address.
   *
   * @param home what its associations say
   * @param away where ours go; null for home
   */
  record Detour(InetSocketAddress home, @Nullable InetSocketAddress away) {}

  /** What it came to that somebody listened for a peer's packets from its home. */
  enum AtHome {
    HEARD,
    SILENT
  }

  private record Watch(InetSocketAddress home, Whereabouts where, long toldNanos) {}

  private final SortedMap<InetAddress, Watch> watches = new TreeMap<>(AddressOrder.BY_OCTETS);
  private Map<InetAddress, AtHome> listenedBefore = Map.of();

  /** Goes on where a former run had followed a peer to. */
  void resume(InetSocketAddress home, InetSocketAddress away, long nowNanos) {
    Whereabouts where = new Whereabouts(home, nowNanos);
    where.heard(away, nowNanos);
    watches.put(home.getAddress(), new Watch(home, where, nowNanos));
  }

  /**
   * Takes note of what has happened since the last look, and says who is watched now, by address.
   *
   * @param homes of the peers that can roam, by their address
   * @param listened only those for whom somebody listened all that time
   */
  List<Detour> look(
      Map<InetAddress, InetSocketAddress> homes,
      Map<InetAddress, AtHome> listened,
      List<Mapping> news,
      long nowNanos) {
    watches.entrySet().removeIf(each -> !each.getValue().home().equals(homes.get(each.getKey())));
    watches.values().stream()
        .filter(watch -> listened.get(watch.home().getAddress()) == AtHome.HEARD)
        .forEach(watch -> watch.where().heard(watch.home(), nowNanos));
    for (Mapping mapping : news) {
      InetSocketAddress home = homes.get(mapping.peer());
      if (home != null && !mapping.from().getAddress().equals(mapping.peer())) {
        Whereabouts where = watch(home, nowNanos);
        // The news of a copy may come a look later than the count of its original.
        if (listened.get(mapping.peer()) == AtHome.SILENT
            && listenedBefore.get(mapping.peer()) == AtHome.SILENT) {
          where.heard(mapping.from(), nowNanos);
        }
      }
    }
    listenedBefore = listened;
    watches.values().removeIf(watch -> nowNanos - watch.toldNanos() > Whereabouts.STAY_NANOS);
    return watches.values().stream()
        .map(watch -> new Detour(watch.home(), watch.where().away()))
        .toList();
  }

  /** Begins a watch, or lets it last. */
  private Whereabouts watch(InetSocketAddress home, long nowNanos) {
    Watch watch = watches.get(home.getAddress());
    Whereabouts where = watch == null ? new Whereabouts(home, nowNanos) : watch.where();
    if (watch == null) {
      where.heard(home, nowNanos); // for all that anybody knows
    }
    watches.put(home.getAddress(), new Watch(home, where, nowNanos));
    return where;
  }
}
