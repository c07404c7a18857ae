package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.BandwidthOptions;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyLabels;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes a pod as an endpoint. */
final class PodMetadata {
  private static final String OWN = WeftLabels.KUBERNETES;
  static final String NAMESPACE = OWN + "namespace";
  static final String POD = WeftLabels.POD;
  static final String UID = OWN + "uid";

  /** Replaces {@link #NAMESPACE} on a pod whose labels do not fit. */
  static final String OVERFLOW = OWN + "overflow";

  /** The reserved label prefixes, with which a pod could pose as a member of another namespace. */
  private static final List<String> RESERVED =
      List.of(OWN, PolicyLabels.NAMESPACE, PolicyLabels.PORT);

  /** The size limit of a pod's labels, which leaves room for the rest of its gossip record. */
  private static final int LABEL_BYTES = 4_096;

  private PodMetadata() {}

  /**
   * Builds a pod's endpoint metadata. If the labels do not all fit, keeps the {@link
   * MetadataBudget#required} ones.
   */
  static Metadata of(Pod pod, Namespace namespace, NetworkPolicies policies, List<LabelUse> uses) {
    ObjectMeta meta = pod.getMetadata();
    Map<String, String> identity =
        Map.of(NAMESPACE, meta.getNamespace(), POD, meta.getName(), UID, uid(pod));
    SortedMap<String, String> all = new TreeMap<>(meta.getLabels());
    all.keySet().removeIf(key -> RESERVED.stream().anyMatch(key::startsWith));
    all.putAll(identity);
    for (String option : List.of(BandwidthOptions.INGRESS, BandwidthOptions.EGRESS)) {
      String rate = meta.getAnnotations().get("kubernetes.io/" + option);
      if (rate != null) {
        all.put(WeftLabels.PREFIX + option, MetadataBudget.bounded(rate));
      }
    }
    namespace
        .getMetadata()
        .getLabels()
        .forEach((key, value) -> all.put(PolicyLabels.NAMESPACE + key, value));
    Stream.concat(
            pod.getSpec().getContainers().stream(),
            pod.getSpec().getInitContainers().stream()
                .filter(c -> "Always".equals(c.getRestartPolicy())))
        .flatMap(container -> container.getPorts().stream())
        .filter(port -> port.getName() != null)
        .forEach(port ->
            all.putIfAbsent(
                PolicyLabels.PORT + port.getName(),
                port.getProtocol().toLowerCase(Locale.ROOT) + "/" + port.getContainerPort()));
    SortedMap<String, String> labels =
        fit(all) ? all : MetadataBudget.required(all, policies, uses);
    labels.putAll(identity);
    Stream.of(LabelGroup.values())
        .filter(group -> !group.withContext(labels).equals(group.withContext(all)))
        .forEach(group -> labels.put(group.overflowKey(), "true"));
    // Named ports have SRV records.
    for (String port : PolicyLabels.namedPorts(all).keySet()) {
      String key = PolicyLabels.PORT + port;
      if (labels.putIfAbsent(key, all.get(key)) == null && !fit(labels)) {
        labels.remove(key);
      }
    }
    if (labels.size() < RecordLimits.MAX_LABELS) {
      MetadataBudget.keepOneInvalid(labels, all);
    }
    return new Metadata(
        Names.fit(meta.getName() + "." + meta.getNamespace(), RecordLimits.MAX_TEXT),
        labels,
        List.of(),
        List.of());
  }

  /** A copy of the pod's metadata with labels that no NetworkPolicy matches. */
  static Metadata overflow(Metadata pod) {
    SortedMap<String, String> labels = new TreeMap<>(pod.labels());
    labels.put(OVERFLOW, labels.getOrDefault(NAMESPACE, ""));
    labels
        .keySet()
        .retainAll(
            List.of(OVERFLOW, POD, UID, WeftLabels.INGRESS_BANDWIDTH, WeftLabels.EGRESS_BANDWIDTH));
    return new Metadata(pod.name(), labels, List.of(), List.of());
  }

  /** The UID that the kubelet uses: a static pod's differs from its mirror pod's. */
  static String uid(Pod pod) {
    return pod.getMetadata()
        .getAnnotations()
        .getOrDefault("kubernetes.io/config.mirror", pod.getMetadata().getUid());
  }

  private static boolean fit(Map<String, String> labels) {
    return labels.size() <= RecordLimits.MAX_LABELS
        && labels.keySet().stream().allMatch(key -> key.length() <= RecordLimits.MAX_TEXT)
        && labels.entrySet().stream()
                .mapToInt(e -> e.getKey().length() + e.getValue().length())
                .sum()
            <= LABEL_BYTES;
  }
}
