package io.weft.hostnet.policy;

import io.weft.linux.ffi.LibcException;
import io.weft.vxlan.desired.FilterPolicy;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies whose rules the kernel rejects, by bisection. They still isolate their
 * endpoints, and do not hold up the other policies, which share their transaction.
 */
final class RejectedPolicies {
  /** The limit on failed installs in one bisection, since each rewrites the tables. */
  private static final int MAX_FAILURES = 32;

  private final Map<FilterPolicy, String> rejected = new HashMap<>();
  private @Nullable Layout applied;

  /** Installs as much of the layout as the kernel accepts, and returns the installer's result. */
  boolean apply(Layout layout, Predicate<Layout> installer) {
    if (!rejected.isEmpty()) {
      rejected.keySet().retainAll(layout.policies().collect(Collectors.toSet()));
    }
    try {
      return install(layout, installer);
    } catch (LibcException e) {
      Set<FilterPolicy> proven =
          applied == null ? Set.of() : applied.policies().collect(Collectors.toSet());
      List<FilterPolicy> suspects =
          layout
              .policies()
              .filter(p -> !p.rules().isEmpty() && !proven.contains(p) && !rejected.containsKey(p))
              .sorted(Comparator.comparingInt(FilterPolicy::size))
              .toList();
      if (suspects.isEmpty()) {
        throw e;
      }
      try {
        return bisect(layout, installer, suspects, e);
      } catch (RuntimeException unrelated) {
        suspects.forEach(rejected::remove);
        throw unrelated;
      }
    }
  }

  private boolean bisect(
      Layout layout,
      Predicate<Layout> installer,
      List<FilterPolicy> suspects,
      LibcException cause) {
    reject(suspects, cause);
    boolean repaired = install(layout, installer);
    // The first attempt has them all, in case the failure was transient.
    Deque<List<FilterPolicy>> untried = new ArrayDeque<>(List.of(suspects));
    int failures = 0;
    while (!untried.isEmpty() && failures < MAX_FAILURES) {
      List<FilterPolicy> part = untried.pop();
      part.forEach(rejected::remove);
      try {
        install(layout, installer);
      } catch (LibcException e) {
        failures++;
        reject(part, e);
        // The rewrite that follows a failure may be split, so it gets only proven rules.
        install(layout, installer);
        if (part.size() > 1) {
          untried.push(part.subList(part.size() / 2, part.size()));
          untried.push(part.subList(0, part.size() / 2));
        }
      }
    }
    return repaired;
  }

  private boolean install(Layout layout, Predicate<Layout> installer) {
    Layout next =
        rejected.isEmpty()
            ? layout
            : layout.mapPolicies(p -> rejected.containsKey(p) ? p.withoutRules() : p);
    boolean repaired = installer.test(next);
    applied = next;
    return repaired;
  }

  private void reject(List<FilterPolicy> policies, LibcException cause) {
    String reason =
        "it isolates its endpoints and allows nothing, because the kernel rejected its rules: "
            + cause.getMessage();
    policies.forEach(policy -> rejected.put(policy, reason));
  }

  /** Makes the next pass retry the rejected policies. */
  void retry() {
    rejected.clear();
  }

  /** Passes the name of each rejected policy, and the reason. */
  void forEach(BiConsumer<String, String> action) {
    rejected.forEach((policy, reason) -> action.accept(policy.name(), reason));
  }
}
