package io.weft.runtimes.cni;

import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkPolicies;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A podman container's own labels. Releases before 0.6.0 ignored them, and a policy that started to
 * select the container could cut working traffic. So they count only where the option {@code
 * labels} says so, as it does in every new netavark network.
 *
 * @param all the labels that the container has if its own count
 * @param error why its own labels are unknown, or ""
 * @param unsupported whether the error is permanent; its own labels are then its command line's
 */
record PodmanLabels(
    SortedMap<String, String> all, boolean count, String error, boolean unsupported) {
  static final PodmanLabels NONE = new PodmanLabels(new TreeMap<>(), false, "", false);
  static final String REMEDY =
      "use podman 4.3 or later, put flags such as --root before its subcommand and restart the container, or set the network option labels=false";

  /**
   * Combines the labels. The configured ones win, so that no image escapes a network's policy,
   * except that a container may have its own {@code weft.*} settings.
   *
   * @param option the option {@code labels}, if set
   */
  static PodmanLabels of(
      PodmanSpec spec, SortedMap<String, String> configured, Optional<Boolean> option) {
    if (!option.orElse(true) || spec.json().isMissingNode()) {
      return NONE;
    }
    SortedMap<String, String> all = new TreeMap<>(configured);
    spec.labels()
        .forEach(
            (key, value) -> {
              if (key.startsWith(WeftLabels.PREFIX) || !configured.containsKey(key)) {
                all.put(key, value);
              }
            });
    return new PodmanLabels(all, option.isPresent(), spec.error(), spec.unsupported());
  }

  /** The configured labels, and as many of the container's own as fit. */
  SortedMap<String, String> published(
      SortedMap<String, String> configured,
      NetworkPolicies policies,
      List<LabelUse> uses,
      MetadataBudget.Share share) {
    Metadata full = new Metadata("podman", all, List.of(), List.of());
    SortedMap<String, String> labels =
        new TreeMap<>(MetadataBudget.fit("", full, policies, uses, share).labels());
    configured.forEach((key, value) -> labels.putIfAbsent(key, value));
    return labels;
  }

  /** The key of an unpublished label that would change how Weft treats the container. */
  Optional<String> missed(
      Map<String, String> published, NetworkPolicies policies, List<LabelUse> uses) {
    boolean policiesDiffer =
        !policies.treatsAlike(published, all) || !policies.audited().treatsAlike(published, all);
    return MetadataBudget.required(all, policiesDiffer ? policies : NetworkPolicies.NONE, uses)
        .entrySet()
        .stream()
        .filter(label -> !Objects.equals(published.get(label.getKey()), label.getValue()))
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
