package io.weft.overlay.registry;

import io.weft.vxlan.collect.PersistentMap;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of policies, compared by identity. Neither a change nor a lookup scans them.
 *
 * <p>Selectors are indexed on first use: once for a burst of changes, and never for the Raft
 * engine's copy of the registry.
 */
public final class PolicyIndex {
  public static final PolicyIndex EMPTY =
      new PolicyIndex(
          PersistentMap.empty(), 0, new Selectors(PersistentMap.empty(), PersistentMap.empty(), 0));

  private record Selectors(
      PersistentMap<String, StoredPolicy> source,
      PersistentMap<String, NetworkPolicies> byNetwork,
      int withEgress) {
    Selectors update(StoredPolicy stored, int delta) {
      Policy policy = stored.policy();
      NetworkPolicies network =
          byNetwork
              .getOrDefault(policy.network(), NetworkPolicies.NONE)
              .update(stored.id(), policy, delta > 0 ? stored : null);
      boolean egress = !policy.audit() && policy.directions().containsKey(PolicyDirection.EGRESS);
      return new Selectors(
          source,
          byNetwork.with(
              policy.network(), network.isEmpty() && network.audited().isEmpty() ? null : network),
          withEgress + (egress ? delta : 0));
    }
  }

  private final PersistentMap<String, StoredPolicy> byId;
  private final long bytes;

  /** An earlier version's until {@link #indexed}. */
  private Selectors selectors;

  private boolean indexed;

  private PolicyIndex(PersistentMap<String, StoredPolicy> byId, long bytes, Selectors earlier) {
    this.byId = byId;
    this.bytes = bytes;
    this.selectors = earlier;
  }

  /** Adds or replaces a policy. Returns this index if nothing changes. */
  public PolicyIndex with(StoredPolicy stored) {
    return update(stored.id(), stored);
  }

  public PolicyIndex without(String id) {
    return update(id, null);
  }

  private synchronized PolicyIndex update(String id, @Nullable StoredPolicy stored) {
    StoredPolicy former = byId.get(id);
    return Objects.equals(stored, former)
        ? this
        : new PolicyIndex(
            byId.with(id, stored), bytes + sizeOf(stored) - sizeOf(former), selectors);
  }

  private static int sizeOf(@Nullable StoredPolicy stored) {
    return stored == null ? 0 : stored.bytes().size();
  }

  private synchronized Selectors selectors() {
    if (!indexed) {
      byId.diff(
          selectors.source(),
          (_, former, stored) -> {
            selectors = former == null ? selectors : selectors.update(former, -1);
            selectors = stored == null ? selectors : selectors.update(stored, 1);
          });
      selectors = new Selectors(byId, selectors.byNetwork(), selectors.withEgress());
      indexed = true;
    }
    return selectors;
  }

  /** By {@link Policy#id}. */
  public PersistentMap<String, StoredPolicy> byId() {
    return byId;
  }

  public Optional<Policy> get(String id) {
    return Optional.ofNullable(byId.get(id)).map(StoredPolicy::policy);
  }

  /** The policy of this name in a network, whatever its format. */
  public Optional<Policy> named(String network, String name) {
    return get(network + "/" + name)
        .or(() -> get(name))
        .filter(policy -> policy.network().equals(network) && policy.name().equals(name));
  }

  /** Decodes every policy, in the order of their IDs. */
  public Stream<Policy> all() {
    return byId.values().stream().map(StoredPolicy::policy);
  }

  /** The names of the networks that have enforced policies. */
  public Set<String> networks() {
    return networksWithAudited().stream()
        .filter(name -> !in(name).isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The names of the networks that have policies in either mode. */
  public Set<String> networksWithAudited() {
    return selectors().byNetwork().keySet();
  }

  public NetworkPolicies in(String network) {
    return selectors().byNetwork().getOrDefault(network, NetworkPolicies.NONE);
  }

  public int size() {
    return byId.size();
  }

  /** Their total encoded size. */
  public long bytes() {
    return bytes;
  }

  public boolean hasEgress() {
    return selectors().withEgress() > 0;
  }
}
