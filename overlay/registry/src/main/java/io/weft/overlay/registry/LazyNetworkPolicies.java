package io.weft.overlay.registry;

import io.weft.collect.PersistentMap;
import org.jspecify.annotations.Nullable;

/**
 * One network's policies, indexed on first use: once for a burst of changes, and never for the Raft
 * engine's copy of the registry or for a network that this host does not use. Thread-safe.
 */
final class LazyNetworkPolicies {
  static final LazyNetworkPolicies EMPTY =
      new LazyNetworkPolicies(
          PersistentMap.empty(), 0, PersistentMap.empty(), NetworkPolicies.NONE);

  final PersistentMap<String, StoredPolicy> byId;
  private final int enforced;

  /** The policies that {@link #index} holds: an earlier version, until the first use. */
  private PersistentMap<String, StoredPolicy> indexed;

  private NetworkPolicies index;

  private LazyNetworkPolicies(
      PersistentMap<String, StoredPolicy> byId,
      int enforced,
      PersistentMap<String, StoredPolicy> indexed,
      NetworkPolicies index) {
    this.byId = byId;
    this.enforced = enforced;
    this.indexed = indexed;
    this.index = index;
  }

  /** Sets or removes a policy. Returns null if none is left. */
  synchronized @Nullable LazyNetworkPolicies with(String id, @Nullable StoredPolicy stored) {
    PersistentMap<String, StoredPolicy> next = byId.with(id, stored);
    return next.isEmpty()
        ? null
        : new LazyNetworkPolicies(
            next, enforced + enforcedOf(stored) - enforcedOf(byId.get(id)), indexed, index);
  }

  private static int enforcedOf(@Nullable StoredPolicy stored) {
    return stored != null && !stored.audit() && (stored.ingress() || stored.egress()) ? 1 : 0;
  }

  boolean hasEnforced() {
    return enforced > 0;
  }

  synchronized NetworkPolicies get() {
    byId.diff(
        indexed,
        (id, former, stored) -> {
          index = former == null ? index : index.update(id, former.policy(), null);
          index = stored == null ? index : index.update(id, stored.policy(), stored);
        });
    indexed = byId;
    return index;
  }
}
