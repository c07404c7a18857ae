package io.weft.overlay.arbiter;

import io.weft.security.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Declares hosts lost when their Node is gone. Silence alone never counts. */
final class LossDetector {
  /** Time for a deleted Node to register again. */
  static final long GRACE_NANOS = Duration.ofSeconds(10).toNanos();

  private SortedMap<String, Long> missingSince = new TreeMap<>();

  /**
   * Checks the hosts that are not known to be alive.
   *
   * @param thorough if false, stops at the first member whose Node exists, which rules out a
   *     recovery
   */
  Roster check(
      long now, Roster roster, Set<NodeId> live, UnaryOperator<String> nodeUid, boolean thorough) {
    SortedMap<String, Long> missing = new TreeMap<>();
    List<NodeId> gone = new ArrayList<>();
    for (var host : roster.hosts().entrySet()) {
      String node = host.getValue().node();
      if (live.contains(host.getKey())) {
        continue;
      }
      if (isMissing(node, nodeUid)) {
        long since = missingSince.getOrDefault(node, now);
        missing.put(node, since);
        if (now - since >= GRACE_NANOS) {
          gone.add(host.getKey());
        }
      } else if (!thorough && host.getValue().status().isCertified()) {
        break;
      }
    }
    missingSince = missing;
    return roster.losing(gone);
  }

  private static boolean isMissing(String node, UnaryOperator<String> nodeUid) {
    return nodeUid.apply(node).isEmpty();
  }
}
