package io.weft.overlay.registry;

import com.google.common.collect.Maps;
import io.weft.collect.PersistentMap;
import io.weft.vxlan.desired.NamedPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One network's enforced policies, indexed by selector. Immutable, and compared by identity. */
public final class NetworkPolicies {
  public static final NetworkPolicies NONE =
      new NetworkPolicies(
          "",
          PersistentMap.empty(),
          SelectorTree.EMPTY,
          PersistentMap.empty(),
          IngressBlocks.NONE,
          null);

  /**
   * A distinct selector.
   *
   * @param uses how often policies name it, for their subject or for a peer
   * @param policies those whose subject it is, by ID
   */
  public record Group(
      LabelSelector selector, int uses, PersistentMap<String, StoredPolicy> policies) {}

  private final String network;
  private final PersistentMap<String, Group> groups;
  private final SelectorTree tree;
  private final PersistentMap<String, Integer> portLabelUses;
  private final IngressBlocks ingressBlocks;
  private final @Nullable NetworkPolicies audited;

  private NetworkPolicies(
      String network,
      PersistentMap<String, Group> groups,
      SelectorTree tree,
      PersistentMap<String, Integer> portLabelUses,
      IngressBlocks ingressBlocks,
      @Nullable NetworkPolicies audited) {
    this.network = network;
    this.groups = groups;
    this.tree = tree;
    this.portLabelUses = portLabelUses;
    this.ingressBlocks = ingressBlocks;
    this.audited = audited;
  }

  /** The policies in audit mode. They are indexed apart, so that no plan can contain them. */
  public NetworkPolicies audited() {
    return audited == null ? NONE : audited;
  }

  /** The IDs of the policies in either mode. */
  public Stream<String> ids() {
    return Stream.of(this, audited())
        .flatMap(mode -> mode.groups.values().stream())
        .flatMap(group -> group.policies().keySet().stream());
  }

  public IngressBlocks ingressBlocks() {
    return ingressBlocks;
  }

  public boolean isEmpty() {
    return groups.isEmpty();
  }

  /** By {@link LabelSelector#id}. */
  public PersistentMap<String, Group> groups() {
    return groups;
  }

  /** The sorted IDs of the groups that an endpoint with these labels belongs to. */
  public List<String> groupsOf(Map<String, String> labels) {
    Map<String, String> all = PolicyLabels.inNetwork(network, labels);
    return tree.candidates(all).entrySet().stream()
        .filter(entry -> entry.getValue().matches(all))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * The groups that it is in only with its image's labels, or only without them. Their policies
   * isolate it, and allow nothing.
   */
  public List<String> imageGroupsOf(Map<String, String> labels) {
    Set<String> found =
        new TreeSet<>(labels.containsKey(PolicyLabels.UNKNOWN) ? groups.keySet() : Set.of());
    PolicyLabels.withImage(labels)
        .ifPresent(all -> {
          found.addAll(groupsOf(all));
          found.addAll(
              groupsOf(Maps.filterKeys(labels, key -> !key.startsWith(PolicyLabels.IMAGE))));
        });
    if (!found.isEmpty()) {
      groupsOf(labels).forEach(found::remove);
    }
    return List.copyOf(found);
  }

  /** Whether the same selectors match both sets of labels. */
  public boolean treatsAlike(Map<String, String> some, Map<String, String> others) {
    return groupsOf(some).equals(groupsOf(others))
        && imageGroupsOf(some).equals(imageGroupsOf(others));
  }

  /** Whether any policy isolates its endpoints for egress. */
  public boolean coversEgress() {
    return groups.values().stream()
        .flatMap(group -> group.policies().values().stream())
        .anyMatch(StoredPolicy::egress);
  }

  /** Whether any policy isolates an endpoint with these labels. */
  public boolean selects(Map<String, String> labels) {
    return Stream.concat(groupsOf(labels).stream(), imageGroupsOf(labels).stream())
        .anyMatch(id -> !policiesOf(id).isEmpty());
  }

  /**
   * The policies that isolate an endpoint with these labels, by ID, with the rules that it gets.
   */
  public List<Policy> selecting(Map<String, String> labels) {
    return selecting(labels, StoredPolicy::policy);
  }

  /** Like {@link #selecting(Map)}, for a caller that keeps the decoded policies. */
  public List<Policy> selecting(Map<String, String> labels, Function<StoredPolicy, Policy> decode) {
    Map<String, Policy> found = new TreeMap<>();
    for (String group : groupsOf(labels)) {
      policiesOf(group).forEach((id, stored) -> found.put(id, decode.apply(stored)));
    }
    for (String group : imageGroupsOf(labels)) {
      policiesOf(group).forEach((id, stored) -> found.put(id, decode.apply(stored).withoutRules()));
    }
    return List.copyOf(found.values());
  }

  /** The labels that an endpoint must publish for the policies to treat it correctly. */
  public SortedMap<String, String> requiredLabels(SortedMap<String, String> labels) {
    // Omitting a label could make an expression such as NotIn match, but never an equality. The
    // exception is the namespace's name, which has a default.
    Set<String> keys = new TreeSet<>(isEmpty() ? Set.of() : Set.of(PolicyLabels.NAMESPACE_NAME));
    keys.addAll(candidateKeys(labels));
    for (String key : PolicyLabels.withImage(labels).map(this::candidateKeys).orElse(List.of())) {
      keys.addAll(List.of(key, PolicyLabels.IMAGE + key));
    }
    SortedMap<String, String> required = new TreeMap<>(labels);
    required.keySet().removeIf(key -> !keys.contains(key) && !portLabelUses.containsKey(key));
    if (audited != null) {
      required.putAll(audited.requiredLabels(labels));
    }
    return required;
  }

  private List<String> candidateKeys(Map<String, String> labels) {
    List<String> keys = new ArrayList<>();
    for (LabelSelector selector :
        tree.candidates(PolicyLabels.inNetwork(network, labels)).values()) {
      keys.addAll(selector.labels().keySet());
      selector.expressions().forEach(expression -> keys.add(expression.key()));
    }
    return keys;
  }

  private Map<String, StoredPolicy> policiesOf(String group) {
    return Objects.requireNonNull(groups.get(group)).policies();
  }

  /** Adds a policy that is absent or, if {@code stored} is null, removes one that is present. */
  NetworkPolicies update(String policyId, Policy policy, @Nullable StoredPolicy stored) {
    if (policy.directions().isEmpty()) {
      return this; // it has only tests
    }
    return policy.audit()
        ? new NetworkPolicies(
            policy.network(),
            groups,
            tree,
            portLabelUses,
            ingressBlocks,
            audited().index(policyId, policy, stored))
        : index(policyId, policy, stored);
  }

  private NetworkPolicies index(String policyId, Policy policy, @Nullable StoredPolicy stored) {
    int delta = stored == null ? -1 : 1;
    PersistentMap<String, Group> nextGroups = groups;
    SelectorTree nextTree = tree;
    for (LabelSelector selector : policy.selectors().distinct().toList()) {
      String id = selector.id();
      Group old = groups.getOrDefault(id, new Group(selector, 0, PersistentMap.empty()));
      int uses = old.uses() + delta;
      var policies =
          selector.equals(policy.select()) ? old.policies().with(policyId, stored) : old.policies();
      nextGroups =
          nextGroups.with(id, uses == 0 ? null : new Group(old.selector(), uses, policies));
      if (old.uses() == 0 || uses == 0) {
        nextTree = nextTree.with(id, selector, uses > 0);
      }
    }
    PersistentMap<String, Integer> ports = portLabelUses;
    for (NamedPort port : policy.rules().flatMap(rule -> rule.namedPorts().stream()).toList()) {
      String label = PolicyLabels.PORT + port.name();
      int uses = ports.getOrDefault(label, 0) + delta;
      ports = ports.with(label, uses == 0 ? null : uses);
    }
    return new NetworkPolicies(
        policy.network(),
        nextGroups,
        nextTree,
        ports,
        ingressBlocks.update(policy, delta),
        audited);
  }
}
