package io.weft.runtimes.cni;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyLabels;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A podman container's labels.
 *
 * @param configured those of its network; null in the files of 0.6.0
 * @param error why its own are unknown, or ""
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record PodmanLabels(
    SortedMap<String, String> all, @Nullable SortedMap<String, String> configured, String error) {

  /**
   * Combines the labels. The configured ones win, so that no container escapes a network's policy,
   * except that it may have its own {@code weft.*} settings.
   */
  static PodmanLabels of(PodmanSpec spec, SortedMap<String, String> configured) {
    SortedMap<String, String> all = new TreeMap<>(configured);
    spec.labels()
        .forEach((key, value) -> {
          if (key.startsWith(WeftLabels.PREFIX)
              ? !key.startsWith(WeftLabels.KUBERNETES)
              : !configured.containsKey(key)) {
            all.put(key, value);
          }
        });
    if (!spec.error().isEmpty()) {
      all.put(PolicyLabels.UNKNOWN, "true");
    }
    return new PodmanLabels(all, configured, spec.error());
  }

  /** The files of 0.6.0 do not mark an image's labels, so any that is not in force may be one. */
  PodmanLabels migrated(SortedMap<String, String> inForce) {
    if (configured != null) {
      return this;
    }
    SortedMap<String, String> marked = new TreeMap<>(inForce);
    all.forEach((key, value) ->
        marked.putIfAbsent(
            inForce.containsKey(key) || key.startsWith(PolicyLabels.IMAGE)
                ? key
                : WeftLabels.fromImage(key),
            value));
    return new PodmanLabels(marked, inForce, error);
  }

  /** The configured labels, and as many of the container's own as fit. */
  SortedMap<String, String> fitting(
      NetworkPolicies policies, List<LabelUse> uses, MetadataBudget.Share share) {
    if (all.equals(configured)) {
      return all;
    }
    Metadata full = new Metadata("podman", all, List.of(), List.of());
    SortedMap<String, String> labels =
        new TreeMap<>(MetadataBudget.fit("", full, policies, uses, share).labels());
    Objects.requireNonNullElse(configured, Map.<String, String>of())
        .forEach((key, value) -> labels.putIfAbsent(key, value));
    return labels;
  }
}
