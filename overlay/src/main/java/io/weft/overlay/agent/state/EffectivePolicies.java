package io.weft.overlay.agent.state;

import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.StoredPolicy;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the registry's policies with those of a local source, at a cost that follows the change.
 */
final class EffectivePolicies {
  private final Predicate<Policy> isCopy;
  private final Map<String, StoredPolicy> originals = new TreeMap<>();
  private PolicyIndex registry = PolicyIndex.EMPTY;
  private PolicyIndex local = PolicyIndex.EMPTY;
  private PolicyIndex merged = PolicyIndex.EMPTY;

  /**
   * {@code isCopy} finds the registry's copies of local policies. They may be stale, so they never
   * count.
   */
  EffectivePolicies(Predicate<Policy> isCopy) {
    this.isCopy = isCopy;
  }

  void setLocal(PolicyIndex next) {
    PolicyIndex before = local;
    local = next;
    if (originals.isEmpty()) {
      merged = next;
    } else {
      next.byId().diff(before.byId(), (id, _, _) -> merge(id));
    }
  }

  PolicyIndex with(PolicyIndex nextRegistry) {
    nextRegistry.byId().diff(registry.byId(), (id, _, now) -> registryChanged(id, now));
    registry = nextRegistry;
    return merged;
  }

  private void registryChanged(String id, @Nullable StoredPolicy now) {
    if (now != null && !isCopy.test(now.policy())) {
      originals.put(id, now);
      merge(id);
    } else if (originals.remove(id) != null) {
      merge(id);
    }
  }

  private void merge(String id) {
    StoredPolicy policy = (local.byId().containsKey(id) ? local.byId() : originals).get(id);
    merged = policy == null ? merged.without(id) : merged.with(policy);
  }
}
