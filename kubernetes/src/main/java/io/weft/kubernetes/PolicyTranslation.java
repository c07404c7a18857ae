package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.YamlDocument;
import io.weft.overlay.policy.NetworkPolicyReader;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Turns a namespaced NetworkPolicy into policies of the pod network, which all namespaces share.
 */
record PolicyTranslation(String network) {
  /** Kubernetes names contain no underscore. */
  private static final String PREFIX = "k8s_";

  /** Leaves room for a part's digest. */
  private static final int MAX_NAME = 230;

  private static final int PEERS_PER_PART = 16;

  /** The namespace that a policy was translated from; empty for an operator's own policy. */
  Optional<String> namespaceOf(Policy policy) {
    return policy.network().equals(network) && policy.name().startsWith(PREFIX)
        ? Optional.ofNullable(policy.select().labels().get(PodMetadata.NAMESPACE))
        : Optional.empty();
  }

  /** If the rules cannot be expressed, reports why and still isolates the selected pods. */
  List<Policy> translate(NetworkPolicy source, Consumer<String> unsupported) {
    try {
      Policy whole = read(source, source.getSpec());
      return PolicyCommands.defect(whole).isEmpty() ? List.of(whole) : split(whole);
    } catch (InputException e) {
      Policy closed =
          read(
              source, source.getSpec().edit().withIngress(List.of()).withEgress(List.of()).build());
      unsupported.accept(closed.name() + ": " + e.getMessage());
      return List.of(closed);
    }
  }

  /** Whether it is one rule of a split policy, which isolates the pods without it. */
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
    String name = Names.fit(PREFIX + namespace + "_" + source.getMetadata().getName(), MAX_NAME);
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
   * "All namespaces" excludes the nodes' gateways, and so the outside traffic that they masquerade.
   */
  private static LabelSelector withinAny(LabelSelector pods) {
    List<LabelSelector.Expression> all = new ArrayList<>(pods.expressions());
    all.add(
        new LabelSelector.Expression(
            PodMetadata.NAMESPACE, LabelSelector.Operator.EXISTS, List.of()));
    return new LabelSelector(pods.labels(), all);
  }

  /**
   * Policies are additive, so one that is too large for a registry entry equals the sum of its
   * rules.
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
        .flatMap(
            peers ->
                chunks(rule.portTexts(), RegistryLimits.MAX_RULE_PORTS)
                    .map(ports -> Policy.Rule.parse(peers, ports)));
  }

  /** An empty list means "any", so it is a chunk too. */
  private static <T> Stream<List<T>> chunks(List<T> items, int size) {
    return items.isEmpty() ? Stream.of(items) : items.stream().gather(Gatherers.windowFixed(size));
  }
}
