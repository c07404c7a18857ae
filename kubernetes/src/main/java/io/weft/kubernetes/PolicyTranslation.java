package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpecBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.overlay.format.NetworkPolicyReader;
import io.weft.overlay.input.YamlDocument;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.StoredPolicy;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a namespaced NetworkPolicy into policies of the pod network, which all namespaces share.
 */
record PolicyTranslation(String network) {
  private static final String PREFIX = Policy.KUBERNETES_PREFIX;

  /** The length limit of a policy's name, which leaves room for the digest in a part's name. */
  private static final int MAX_NAME = 230;

  private static final int PEERS_PER_PART = 16;

  /** The size limit of one policy, needed because every node holds every policy. */
  private static final int MAX_BYTES = 131_072;

  private static final String PENDING = PREFIX + "pending";
  private static final Map<PolicyDirection, List<Policy.Rule>> CLOSED =
      Map.of(PolicyDirection.INGRESS, List.of(), PolicyDirection.EGRESS, List.of());

  /** {@code unsupported} says why the policy has lost its rules, if it has. */
  record Result(Policy policy, @Nullable String unsupported) {}

  /** The namespace that a policy was translated from; empty for an operator's own policy. */
  Optional<String> namespaceOf(Policy policy) {
    return policy.network().equals(network) && policy.name().startsWith(PREFIX)
        ? Optional.ofNullable(policy.select().labels().get(PodMetadata.NAMESPACE))
        : Optional.empty();
  }

  /** Whether the policy comes from Kubernetes, and not from an operator. */
  boolean isTranslated(Policy policy) {
    return namespaceOf(policy).isPresent() || policy.id().equals(network + "/" + PENDING);
  }

  String id(NetworkPolicy source) {
    return network + "/" + name(source);
  }

  /** A namespace's translated policies, by ID. */
  Map<String, StoredPolicy> inNamespace(PolicyIndex policies, String namespace) {
    String prefix = network + "/" + PREFIX + namespace + "_";
    return policies.byId().range(prefix, prefix + Character.MAX_VALUE);
  }

  /** Builds the placeholder policy that isolates all pods while their policies are unknown. */
  Policy isolateAll() {
    return pending(withinAny(LabelSelector.ALL));
  }

  /** Builds the placeholder policy that isolates only the pods of these namespaces. */
  Policy isolate(Collection<String> namespaces) {
    var among =
        new LabelSelector.Expression(
            PodMetadata.NAMESPACE, LabelSelector.Operator.IN, List.copyOf(namespaces));
    return pending(new LabelSelector(new TreeMap<>(), List.of(among)));
  }

  Policy isolateExcept(Collection<String> namespaces) {
    var others =
        new LabelSelector.Expression(
            PodMetadata.NAMESPACE, LabelSelector.Operator.NOT_IN, List.copyOf(namespaces));
    return pending(withinAny(new LabelSelector(new TreeMap<>(), List.of(others))));
  }

  Policy isolateOverflow() {
    var marked =
        new LabelSelector.Expression(
            PodMetadata.OVERFLOW, LabelSelector.Operator.EXISTS, List.of());
    return new Policy(
        PREFIX + "too-many-labels",
        network,
        new LabelSelector(new TreeMap<>(), List.of(marked)),
        CLOSED,
        true);
  }

  private Policy pending(LabelSelector select) {
    return new Policy(PENDING, network, select, CLOSED, true);
  }

  /**
   * Translates a policy. If its rules cannot be expressed, the result says why and still isolates
   * the selected pods.
   */
  Result translate(NetworkPolicy source) {
    try {
      Policy whole = read(source, source.getSpec());
      return EncodedPolicy.of(whole).bytes().size() <= MAX_BYTES
          ? new Result(whole, null)
          : new Result(
              withoutRules(whole), "it exceeds " + MAX_BYTES + " bytes when encoded; split it");
    } catch (RuntimeException e) { // whatever it is, it must not stop other namespaces' updates
      return new Result(closed(source), Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
  }

  /**
   * Translates a policy without its rules. If not even its selector can be read, the result
   * isolates the whole namespace.
   */
  private Policy closed(NetworkPolicy source) {
    try {
      NetworkPolicySpec spec = source.getSpec();
      return read(
          source,
          new NetworkPolicySpecBuilder()
              .withPodSelector(spec.getPodSelector())
              .withPolicyTypes(spec.getPolicyTypes())
              .build());
    } catch (RuntimeException _) {
      return new Policy(
          name(source),
          network,
          within(source.getMetadata().getNamespace(), LabelSelector.ALL),
          CLOSED,
          true);
    }
  }

  /**
   * A policy's registry entries. Every node must derive the same ones, or nodes would undo each
   * other's writes.
   */
  List<Policy> entries(Policy whole) {
    return PolicyCommands.defect(whole).isEmpty() ? List.of(whole) : split(whole);
  }

  /** The ID of the policy that an entry belongs to. */
  static String wholeId(Policy entry) {
    return isPart(entry) ? entry.id().substring(0, entry.id().lastIndexOf('_')) : entry.id();
  }

  private static String name(NetworkPolicy source) {
    return Names.fit(
        PREFIX + source.getMetadata().getNamespace() + "_" + source.getMetadata().getName(),
        MAX_NAME);
  }

  /** Whether the entry is one rule of a split policy, which isolates the pods without it. */
  static boolean isPart(Policy policy) {
    return policy.name().chars().filter(c -> c == '_').count() > 2;
  }

  /** Isolates the same pods, and allows nothing. */
  static Policy withoutRules(Policy policy) {
    Map<PolicyDirection, List<Policy.Rule>> none = new TreeMap<>(policy.directions());
    none.replaceAll((_, _) -> List.of());
    return new Policy(policy.name(), policy.network(), policy.select(), none, true);
  }

  private Policy read(NetworkPolicy source, NetworkPolicySpec spec) {
    String namespace = source.getMetadata().getNamespace();
    String name = name(source);
    String json =
        Serialization.asJson(
            Map.of(
                "apiVersion",
                "networking.k8s.io/v1",
                "kind",
                "NetworkPolicy",
                "metadata",
                Map.of("name", name),
                "spec",
                spec));
    Policy plain =
        new NetworkPolicyReader(network, _ -> {}).read(YamlDocument.parse(json).root()).getFirst();
    Map<PolicyDirection, List<Policy.Rule>> scoped = new TreeMap<>(plain.directions());
    scoped.replaceAll((_, rules) -> rules.stream().map(rule -> scope(rule, namespace)).toList());
    return new Policy(name, network, within(namespace, plain.select()), scoped, true);
  }

  private static Policy.Rule scope(Policy.Rule rule, String namespace) {
    return new Policy.Rule(
        rule.peers().stream().map(peer -> scope(peer, namespace)).toList(),
        rule.ports(),
        rule.namedPorts());
  }

  private static PolicyPeer scope(PolicyPeer peer, String namespace) {
    if (!(peer instanceof PolicyPeer.Endpoints endpoints)) {
      return peer;
    }
    LabelSelector pods = Objects.requireNonNullElse(endpoints.pods(), LabelSelector.ALL);
    return new PolicyPeer.Endpoints(
        endpoints.namespaces() == null ? within(namespace, pods) : withinAny(pods),
        endpoints.namespaces());
  }

  private static LabelSelector within(String namespace, LabelSelector pods) {
    SortedMap<String, String> labels = new TreeMap<>(pods.labels());
    labels.put(PodMetadata.NAMESPACE, namespace);
    return new LabelSelector(labels, pods.expressions());
  }

  /**
   * Restricts a selector to pods of any namespace. This excludes the nodes' gateways, and so the
   * outside traffic that they masquerade.
   */
  private static LabelSelector withinAny(LabelSelector pods) {
    List<LabelSelector.Expression> all = new ArrayList<>(pods.expressions());
    all.add(
        new LabelSelector.Expression(
            PodMetadata.NAMESPACE, LabelSelector.Operator.EXISTS, List.of()));
    return new LabelSelector(pods.labels(), all);
  }

  /**
   * Splits a policy that is too large for one registry entry. Policies are additive, so the parts
   * together allow the same traffic.
   */
  private List<Policy> split(Policy whole) {
    List<Policy> parts = new ArrayList<>(List.of(withoutRules(whole)));
    for (PolicyDirection direction : whole.directions().keySet()) {
      for (Policy.Rule rule :
          whole.rules(direction).stream().flatMap(PolicyTranslation::split).toList()) {
        // Named by content, so that an edit leaves the other parts in force.
        parts.add(
            new Policy(
                whole.name() + "_" + Names.digest(direction + " " + rule),
                network,
                whole.select(),
                Map.of(direction, List.of(rule)),
                true));
      }
    }
    return parts;
  }

  private static Stream<Policy.Rule> split(Policy.Rule rule) {
    return chunks(rule.peers(), PEERS_PER_PART)
        .flatMap(peers ->
            chunks(rule.portTexts(), RegistryLimits.MAX_RULE_PORTS)
                .map(ports -> Policy.Rule.parse(peers, ports)));
  }

  /** Splits a list into chunks. An empty list means "any", so it yields one empty chunk. */
  private static <T> Stream<List<T>> chunks(List<T> items, int size) {
    return items.isEmpty() ? Stream.of(items) : items.stream().gather(Gatherers.windowFixed(size));
  }
}
