package io.weft.node.metrics;

import java.net.InetAddress;
import java.util.Map;
import java.util.Set;

/**
 * Sums one counter over tunnels that come and go. It never falls, which Prometheus would take for a
 * reset.
 */
final class TrafficTotal {
  private Map<InetAddress, Long> last = Map.of();
  private long total;

  /**
   * Adds each tunnel's increase since the last call, unless it is excluded, and returns the sum.
   */
  long update(Map<InetAddress, Long> counts, Set<InetAddress> excluded) {
    counts.forEach((peer, count) -> {
      long before = last.getOrDefault(peer, 0L);
      if (!excluded.contains(peer)) {
        total += count < before ? count : count - before; // a reopened tunnel starts from zero
      }
    });
    last = counts;
    return total;
  }
}
