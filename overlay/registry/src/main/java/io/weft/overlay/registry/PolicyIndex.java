package io.weft.overlay.registry;

import io.weft.collect.PersistentMap;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable set of policies, compared by identity. Neither a change nor a lookup scans them. */
public final class PolicyIndex {
  public static final PolicyIndex EMPTY =
      new PolicyIndex(
          PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty(), 0, 0, 0, 0);

  private final PersistentMap<String, StoredPolicy> byId;
  private final PersistentMap<String, LazyNetworkPolicies> byNetwork;
  private final PersistentMap<String, StoredPolicy> tested;
  private final long bytes;
  private final int withEgress;
  private final int auditingEgress;
  private final int withIngress;

  private PolicyIndex(
      PersistentMap<String, StoredPolicy> byId,
      PersistentMap<String, LazyNetworkPolicies> byNetwork,
      PersistentMap<String, StoredPolicy> tested,
      long bytes,
      int withEgress,
      int auditingEgress,
      int withIngress) {
    this.withIngress = withIngress;
    this.byId = byId;
    this.byNetwork = byNetwork;
    this.tested = tested;
    this.bytes = bytes;
    this.withEgress = withEgress;
    this.auditingEgress = auditingEgress;
  }

  /** Adds or replaces a policy. Returns this index if nothing changes. */
  public PolicyIndex with(StoredPolicy stored) {
    return update(stored.id(), stored);
  }

  public PolicyIndex without(String id) {
    return update(id, null);
  }

  private PolicyIndex update(String id, @Nullable StoredPolicy stored) {
    StoredPolicy former = byId.get(id);
    if (Objects.equals(stored, former)) {
      return this;
    }
    String network = Objects.requireNonNull(stored != null ? stored : former).network();
    if (former != null && !former.network().equals(network)) {
      return without(id).update(id, stored);
    }
    return new PolicyIndex(
        byId.with(id, stored),
        byNetwork.with(network, lazy(network).with(id, stored)),
        tested.with(id, stored != null && stored.tested() ? stored : null),
        bytes + sizeOf(stored) - sizeOf(former),
        withEgress + egressOf(stored, false) - egressOf(former, false),
        auditingEgress + egressOf(stored, true) - egressOf(former, true),
        withIngress + ingressOf(stored) - ingressOf(former));
  }

  private static int ingressOf(@Nullable StoredPolicy stored) {
    return stored != null && stored.ingress() && !stored.audit() ? 1 : 0;
  }

  private static int sizeOf(@Nullable StoredPolicy stored) {
    return stored == null ? 0 : stored.bytes().size();
  }

  private static int egressOf(@Nullable StoredPolicy stored, boolean audit) {
    return stored != null && stored.egress() && stored.audit() == audit ? 1 : 0;
  }

  private LazyNetworkPolicies lazy(String network) {
    return byNetwork.getOrDefault(network, LazyNetworkPolicies.EMPTY);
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

  /** The policies that have tests. */
  public Collection<StoredPolicy> tested() {
    return tested.values();
  }

  /** The names of the networks that have enforced policies. */
  public Set<String> networks() {
    Set<String> names = new TreeSet<>(networksWithAudited());
    names.removeIf(name -> !lazy(name).hasEnforced());
    return names;
  }

  /** The names of the networks that have policies in either mode. */
  public Set<String> networksWithAudited() {
    return byNetwork.keySet();
  }

  public Set<String> idsIn(String network) {
    return lazy(network).byId.keySet();
  }

  public NetworkPolicies in(String network) {
    return lazy(network).get();
  }

  public int size() {
    return byId.size();
  }

  /** The total encoded size of the policies. */
  public long bytes() {
    return bytes;
  }

  public boolean hasEgress() {
    return withEgress > 0;
  }

  public boolean hasIngress() {
    return withIngress > 0;
  }

  /** Whether any policy, audited or enforced, covers egress. */
  public boolean mentionsEgress() {
    return withEgress + auditingEgress > 0;
  }
}
