package io.weft.overlay.registry;

import io.weft.vxlan.collect.PersistentMap;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An immutable set of policies, compared by identity. Neither a change nor a lookup scans them. */
public final class PolicyIndex {
  public static final PolicyIndex EMPTY =
      new PolicyIndex(PersistentMap.empty(), PersistentMap.empty(), 0, 0);

  private final PersistentMap<String, StoredPolicy> byId;
  private final PersistentMap<String, NetworkPolicies> byNetwork;
  private final int withEgress;
  private final long bytes;

  private PolicyIndex(
      PersistentMap<String, StoredPolicy> byId,
      PersistentMap<String, NetworkPolicies> byNetwork,
      int withEgress,
      long bytes) {
    this.byId = byId;
    this.byNetwork = byNetwork;
    this.withEgress = withEgress;
    this.bytes = bytes;
  }

  /** Adds or replaces a policy. Returns this index if nothing changes. */
  public PolicyIndex with(StoredPolicy stored) {
    Policy policy = stored.policy();
    return stored.equals(byId.get(policy.id()))
        ? this
        : without(policy.id()).update(policy, stored, 1);
  }

  public PolicyIndex without(String id) {
    StoredPolicy stored = byId.get(id);
    return stored == null ? this : update(stored.policy(), stored, -1);
  }

  private PolicyIndex update(Policy policy, StoredPolicy stored, int delta) {
    String id = policy.id();
    StoredPolicy value = delta > 0 ? stored : null;
    NetworkPolicies network = in(policy.network()).update(id, policy, value);
    return new PolicyIndex(
        byId.with(id, value),
        byNetwork.with(
            policy.network(), network.isEmpty() && network.audited().isEmpty() ? null : network),
        withEgress
            + (!policy.audit() && policy.directions().containsKey(PolicyDirection.EGRESS)
                ? delta
                : 0),
        bytes + (long) delta * stored.bytes().size());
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
    return byNetwork.keySet();
  }

  public NetworkPolicies in(String network) {
    return byNetwork.getOrDefault(network, NetworkPolicies.NONE);
  }

  public int size() {
    return byId.size();
  }

  /** Their total encoded size. */
  public long bytes() {
    return bytes;
  }

  public boolean hasEgress() {
    return withEgress > 0;
  }
}
