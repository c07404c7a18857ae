package io.weft.node.runtime;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.health.ClusterProblems;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The aliases of a runtime's containers that their endpoints cannot have. Thread-safe. */
public final class DroppedAliases {
  private final Map<Owner, List<String>> byOwner = new ConcurrentHashMap<>();

  /** Takes an endpoint's metadata as its runtime gave it. */
  public void update(Owner owner, Metadata full) {
    List<String> dropped = MetadataBudget.droppedAliases(full);
    byOwner.compute(owner, (_, _) -> dropped.isEmpty() ? null : dropped);
  }

  /** Reports them, and forgets those whose endpoint no longer exists. */
  public void problems(Predicate<Owner> exists, Consumer<Problem> report) {
    byOwner.keySet().removeIf(exists.negate());
    List<String> all = byOwner.values().stream().flatMap(List::stream).toList();
    if (!all.isEmpty()) {
      report.accept(
          Problem.warn(
              "aliases-dropped",
              "Weft's DNS and certificates lack the aliases " + ClusterProblems.names(all),
              "give a container at most 64 aliases, about 2 KB in total, of letters, digits, '.', '_' and '-'"));
    }
  }
}
