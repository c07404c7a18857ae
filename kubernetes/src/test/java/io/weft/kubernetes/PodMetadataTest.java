package io.weft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.vxlan.desired.Bandwidth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodMetadataTest {

  @Test
  void sidecarsNamePortsButInitContainersAndLabelsDoNot() {
    Pod pod =
        pod(
            """
            metadata: {namespace: shop, name: a, uid: u, labels: {weft.port.http: tcp/22}}
            spec:
              containers: [{ports: [{name: http, protocol: TCP, containerPort: 80}, {containerPort: 1}]}]
              initContainers:
              - {ports: [{name: setup, protocol: TCP, containerPort: 2}]}
              - restartPolicy: Always
                ports:
                - {name: dns, protocol: UDP, containerPort: 53}
                - {name: http, protocol: TCP, containerPort: 3}
            """);
    assertThat(labels(pod))
        .containsEntry("weft.port.http", "tcp/80")
        .containsEntry("weft.port.dns", "udp/53")
        .doesNotContainKey("weft.port.setup");
  }

  @Test
  void aStaticPodHasTheKubeletsUid() {
    assertThat(PodMetadata.uid(pod("metadata: {uid: a}"))).isEqualTo("a");
    assertThat(
            PodMetadata.uid(
                pod("metadata: {uid: a, annotations: {kubernetes.io/config.mirror: b}}")))
        .isEqualTo("b");
  }

  @Test
  void anOversizedLabelLeavesThePodsIdentity() {
    String key = "k".repeat(RecordLimits.MAX_TEXT + 1);
    assertThat(
            labels(
                pod(
                    "spec: {}\nmetadata: {namespace: shop, name: a, uid: u, labels: {"
                        + key
                        + ": v}}")))
        .isEqualTo(
            Map.of(PodMetadata.NAMESPACE, "shop", PodMetadata.POD, "a", PodMetadata.UID, "u"));
  }

  @Test
  void bandwidthAnnotationsOverrideLabelsAndSurviveTrimming() {
    Pod pod =
        pod(
"""
spec: {}
metadata:
  namespace: shop
  name: a
  uid: u
  labels: {%s: v, weft.egress-bandwidth: 1G, weft.wieght: "2"}
  annotations: {kubernetes.io/egress-bandwidth: 10M, kubernetes.io/ingress-bandwidth: 1Mi}
"""
                .formatted("k".repeat(RecordLimits.MAX_TEXT + 1)));
    assertThat(WeftLabels.bandwidth(labels(pod), Optional.empty()))
        .isEqualTo(new Bandwidth(1_048_576, 10_000_000));
    assertThat(labels(pod)).containsKey("weft.wieght");
  }

  @Test
  void aRateThatContainerdRefusesIsReported() {
    String yaml =
        "metadata: {namespace: shop, name: a, annotations: {kubernetes.io/egress-bandwidth: '%s'}}";
    for (String rate : List.of("1k", "10M", "1.5Gi", "1e7", "1000", "1P")) {
      RateAnnotations.check(List.of(pod(yaml.formatted(rate))));
    }
    for (String rate :
        List.of("10mbit", "10m", "10K", "10 M", "unlimited", "0", "999", "1Pi", "")) {
      assertThatThrownBy(() -> RateAnnotations.check(List.of(pod(yaml.formatted(rate)))))
          .hasMessageContaining("shop/a has kubernetes.io/egress-bandwidth: '" + rate + "'");
      RateAnnotations.check(List.of(pod(yaml.formatted(rate) + "\nstatus: {phase: Succeeded}")));
    }
  }

  @Test
  void longNamesAreShortenedAndStayDistinct() {
    String longest = "x".repeat(63);
    assertThat(Names.fit(longest, 63)).isEqualTo(longest);
    assertThat(Names.fit(longest + "a", 63)).hasSize(63).isNotEqualTo(Names.fit(longest + "b", 63));
  }

  private static Pod pod(String yaml) {
    return Serialization.unmarshal(yaml, Pod.class);
  }

  private static Map<String, String> labels(Pod pod) {
    return PodMetadata.of(
            pod,
            Serialization.unmarshal("metadata: {}", Namespace.class),
            NetworkPolicies.NONE,
            List.of())
        .labels();
  }
}
