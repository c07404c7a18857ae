package io.weft.node.dataplane;

import io.weft.linux.ip.AddressOrder;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds the tunnels that carry more than probes, from counters alone. */
final class TunnelActivity {
  /**
   * A tunnel's last three counts. The tunnel and the probe socket count a probe at different
   * moments, and the median hides that.
   */
  private record Samples(long oldest, long middle, long newest) {
    long median() {
      return Math.clamp(newest, Math.min(oldest, middle), Math.max(oldest, middle));
    }
  }

  private Map<InetAddress, Samples> samples = Map.of();

  /**
   * Returns the peers whose count has risen, one call late.
   *
   * @param frames each tunnel's packets in both directions, minus its probes
   */
  Set<InetAddress> sample(Map<InetAddress, Long> frames) {
    Set<InetAddress> active = new TreeSet<>(AddressOrder.BY_OCTETS);
    Map<InetAddress, Samples> next = new HashMap<>();
    frames.forEach((peer, count) -> {
      Samples before = samples.getOrDefault(peer, new Samples(count, count, count));
      Samples now = new Samples(before.middle(), before.newest(), count);
      next.put(peer, now);
      if (now.median() > before.median()) {
        active.add(peer);
      }
    });
    samples = next;
    return active;
  }
}
