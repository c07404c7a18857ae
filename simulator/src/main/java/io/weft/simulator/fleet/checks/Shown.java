package io.weft.simulator.fleet.checks;

import io.weft.security.identity.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Tracks a host's visible endpoints, to detect deleted ones that reappear. */
final class Shown {
  private final Set<String> gone = new TreeSet<>();
  private Map<String, NodeId> before = Map.of();

  /**
   * Records the current view.
   *
   * @param now the visible endpoints and their owners
   * @param there the endpoints that really exist
   * @param counted the owners whose removals count
   * @return a deleted endpoint that has reappeared
   */
  Optional<String> look(Map<String, NodeId> now, Set<String> there, Predicate<NodeId> counted) {
    before.forEach((id, owner) -> {
      if (!now.containsKey(id) && !there.contains(id) && counted.test(owner)) {
        gone.add(id);
      }
    });
    before = now;
    return now.keySet().stream().filter(id -> gone.contains(id) && !there.contains(id)).findFirst();
  }
}
