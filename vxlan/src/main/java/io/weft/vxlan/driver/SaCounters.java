package io.weft.vxlan.driver;

import io.weft.vxlan.xfrm.SaState;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Traffic totals per peer across key rotations. The kernel discards an association's counters when
 * it is deleted, so they are accumulated here.
 */
final class SaCounters {
  /** The counters of one direction. */
  record Sum(long packets, long bytes, long replayDrops, long authDrops) {
    static final Sum ZERO = new Sum(0, 0, 0, 0);

    private Sum plus(Sum more) {
      return new Sum(
          packets + more.packets,
          bytes + more.bytes,
          replayDrops + more.replayDrops,
          authDrops + more.authDrops);
    }
  }

  private record Way(InetAddress peer, boolean outbound) {}

  private record Id(Way way, int spi) {}

  private final Map<Way, Sum> ended = new HashMap<>();
  private Map<Id, Sum> live = new HashMap<>();
  private Map<Way, Sum> sums = new HashMap<>();

  /** Records the counters of the kernel's current SAs, and forgets all but these peers. */
  void read(List<SaState> associations, Set<InetAddress> peers) {
    Map<Id, Sum> gone = live;
    live = new HashMap<>();
    for (SaState sa : associations) {
      boolean outbound = peers.contains(sa.destination());
      if (outbound || peers.contains(sa.source())) {
        Id id = new Id(new Way(outbound ? sa.destination() : sa.source(), outbound), sa.spi());
        live.put(id, new Sum(sa.packets(), sa.bytes(), sa.replayDrops(), sa.authDrops()));
        gone.remove(id);
      }
    }
    gone.forEach((id, last) -> ended.merge(id.way(), last, Sum::plus));
    ended.keySet().removeIf(way -> !peers.contains(way.peer()));
    sums = new HashMap<>(ended);
    live.forEach((id, now) -> sums.merge(id.way(), now, Sum::plus));
  }

  Sum sentTo(InetAddress peer) {
    return sums.getOrDefault(new Way(peer, true), Sum.ZERO);
  }

  Sum receivedFrom(InetAddress peer) {
    return sums.getOrDefault(new Way(peer, false), Sum.ZERO);
  }

  /** How many entries are carried from one reading to the next. */
  int kept() {
    return live.size() + ended.size();
  }
}
