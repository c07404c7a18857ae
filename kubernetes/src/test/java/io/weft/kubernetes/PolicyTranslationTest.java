package io.weft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PolicyTranslationTest {
  private final PolicyTranslation translation = new PolicyTranslation("shop");
  private final List<String> unsupported = new ArrayList<>();

  @Test
  void podSelectorsStayInThePolicysNamespace() {
    Policy policy = translate("p", "{ingress: [{from: [{podSelector: {}}]}]}").getFirst();
    for (LabelSelector selector : policy.selectors().toList()) {
      assertThat(selector.matches(labels("shop", "", policy))).isTrue();
      assertThat(selector.matches(labels("other", "weft.kubernetes.namespace: shop", policy)))
          .isFalse();
    }
    assertThat(policy.selectors()).hasSize(2);
    assertThat(policy.selects(Map.of()))
        .as("a gateway in a network named like the namespace")
        .isFalse();
  }

  @Test
  void namespaceSelectorsMatchOnlyPodsAndOnlyByRealNamespaceLabels() {
    Policy policy =
        translate(
                "p",
                "{ingress: [{from: [{namespaceSelector: {}}, {namespaceSelector: {matchLabels: {admin: 'true'}}}, {namespaceSelector: {matchLabels: {team: ''}}}]}]}")
            .getFirst();
    Map<String, String> pod = labels("other", "weft.namespace.admin: 'true'", policy);
    List<LabelSelector> peers = policy.rules().flatMap(Policy.Rule::selectors).toList();
    assertThat(peers).map(peer -> peer.matches(pod)).containsExactly(true, false, true);
    assertThat(peers).noneMatch(peer -> peer.matches(PolicyLabels.inNetwork("shop", Map.of())));
  }

  @Test
  void aPolicyBeyondTheEntryLimitsIsSplit() {
    List<Policy> parts =
        translate(
            "x".repeat(253),
            "{ingress: [{ports: ["
                + repeat("{port: %d}", 70)
                + "]}], egress: ["
                + repeat("{to: [{ipBlock: {cidr: 10.%d.0.0/16}}]}", 40)
                + "]}");
    assertThat(parts)
        .allMatch(part ->
            PolicyCommands.defect(part).isEmpty()
                && translation.namespaceOf(part).equals(Optional.of("shop")));
    assertThat(parts).map(Policy::id).doesNotHaveDuplicates();
    assertThat(parts.stream().flatMap(Policy::rules).flatMap(rule -> rule.ports().stream()))
        .hasSize(70);
    assertThat(parts.stream().flatMap(Policy::rules).flatMap(Policy.Rule::blocks)).hasSize(40);
  }

  @Test
  void insertingARuleKeepsTheOtherParts() {
    String rules = repeat("{ports: [{port: %d}]}", 40);
    List<Policy> before = translate("p", "{ingress: [" + rules + "]}");
    assertThat(before).filteredOn(PolicyTranslation::isPart).hasSize(40);
    assertThat(translate("p", "{ingress: [{ports: [{port: 99}]}, " + rules + "]}"))
        .containsAll(before);
  }

  @Test
  void anUnsupportedPolicyStillIsolates() {
    List<Policy> closed =
        translate(
            "p",
            "{policyTypes: [Egress], egress: [{to: [{ipBlock: {cidr: 10.0.0.0/8, except: ["
                + repeat("10.%d.0.0/16", 101)
                + "]}}]}]}");
    assertThat(closed)
        .map(Policy::directions)
        .containsExactly(Map.of(PolicyDirection.EGRESS, List.of()));
    assertThat(unsupported).singleElement().asString().contains("at most 100");
  }

  @Test
  void aPodWithTooManyLabelsKeepsThoseThatPoliciesUse() {
    Policy policy =
        translate(
                "p",
                "{podSelector: {matchLabels: {k99: v}}, ingress: [{ports: [{port: dns, protocol: UDP}]}]}")
            .getFirst();
    Map<String, String> labels =
        labels("shop", "traefik.enable: t, " + repeat("k%d: v", 100), policy);
    assertThat(labels)
        .hasSizeLessThan(RecordLimits.MAX_LABELS)
        .containsKey("traefik.overflow")
        .containsEntry("weft.port.dns", "udp/53");
    assertThat(policy.selects(labels)).isTrue();
  }

  private List<Policy> translate(String name, String spec) {
    String yaml = "metadata: {namespace: shop, name: %s}\nspec: %s".formatted(name, spec);
    var result = translation.translate(Serialization.unmarshal(yaml, NetworkPolicy.class));
    Optional.ofNullable(result.unsupported()).ifPresent(unsupported::add);
    return translation.entries(result.policy());
  }

  private static Map<String, String> labels(String namespace, String own, Policy policy) {
    String pod =
        """
        metadata: {namespace: %s, name: a, uid: u, labels: {%s}}
        spec: {containers: [{ports: [{name: dns, protocol: UDP, containerPort: 53}]}]}
        """
            .formatted(namespace, own);
    return PodMetadata.of(
            Serialization.unmarshal(pod, Pod.class),
            Serialization.unmarshal("metadata: {labels: {team: ''}}", Namespace.class),
            TestPolicies.index(policy).in("shop"),
            List.of())
        .labels();
  }

  private static String repeat(String format, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(format::formatted)
        .collect(Collectors.joining(", "));
  }
}
