package io.weft.simulator.gossip;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures when one owner's changes reach each host. Replicas are prefixes, so a version suffices.
 */
final class Arrivals {
  private record Change(long version, long atNanos) {}

  private final List<Change> changes = new ArrayList<>();
  private final List<List<Long>> delays = new ArrayList<>();

  /** Per host, the number of changes received or excused. */
  private final int[] reached;

  private final boolean[] away;

  Arrivals(int hosts, int owner) {
    reached = new int[hosts];
    away = new boolean[hosts];
    away[owner] = true;
  }

  void written(long version, long nowNanos) {
    changes.add(new Change(version, nowNanos));
    delays.add(new ArrayList<>());
    for (int host = 0; host < reached.length; host++) {
      if (away[host]) {
        reached[host] = changes.size();
      }
    }
  }

  /** Whether the host is missing a change. */
  boolean awaitedAt(int host) {
    return reached[host] < changes.size();
  }

  void reached(int host, long version, long nowNanos) {
    for (;
        reached[host] < changes.size() && changes.get(reached[host]).version() <= version;
        reached[host]++) {
      delays.get(reached[host]).add(nowNanos - changes.get(reached[host]).atNanos());
    }
  }

  /** Excuses a stopped or restarted host from the changes so far. */
  void excuse(int host, boolean stays) {
    reached[host] = changes.size();
    away[host] = !stays;
  }

  boolean isAway(int host) {
    return away[host];
  }

  /**
   * Adds each delivered change's maximum delay to {@code all}, and its per-host delays to {@code
   * each}.
   */
  void addTo(List<Long> all, List<Long> each) {
    for (List<Long> delay : delays) {
      if (!delay.isEmpty()) {
        all.add(Collections.max(delay));
        each.addAll(delay);
      }
    }
  }

  /** The number of changes that some host lacks. */
  int missing() {
    int first = changes.size();
    for (int at : reached) {
      first = Math.min(first, at);
    }
    return changes.size() - first;
  }
}
