package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.input.BitRate;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.BandwidthOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks pods' bandwidth annotations as containerd does before it creates a sandbox. Weft reads
 * more spellings, so one that is added to a running pod would work until the pod's next sandbox.
 */
final class RateAnnotations {
  private static final Pattern QUANTITY =
      Pattern.compile("\\+?([0-9]+\\.?[0-9]*|\\.[0-9]+)([kMGTP]|[KMGTP]i|[eE]\\+?[0-9]+)?");

  private static final int MAX_NAMED = 3;

  private RateAnnotations() {}

  /** Throws if a pod that may need a sandbox has a rate that is not a quantity from 1k to 1P. */
  static void check(List<Pod> pods) {
    List<String> invalid = new ArrayList<>();
    for (Pod pod : pods) {
      for (String option : List.of(BandwidthOptions.INGRESS, BandwidthOptions.EGRESS)) {
        String key = "kubernetes.io/" + option;
        String rate = pod.getMetadata().getAnnotations().get(key);
        if (rate != null && !isAccepted(rate) && !hasEnded(pod)) {
          invalid.add(
              "%s/%s has %s: '%s'"
                  .formatted(
                      pod.getMetadata().getNamespace(),
                      pod.getMetadata().getName(),
                      key,
                      InputText.excerpt(rate)));
        }
      }
    }
    if (!invalid.isEmpty()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the container runtime will refuse a pod's next sandbox: "
              + String.join("; ", invalid.stream().sorted().limit(MAX_NAMED).toList())
              + (invalid.size() > MAX_NAMED
                  ? " (and " + (invalid.size() - MAX_NAMED) + " more)"
                  : ""));
    }
  }

  private static boolean isAccepted(String rate) {
    return QUANTITY.matcher(rate).matches() && BitRate.read(rate).orElse(0L) > 0;
  }

  private static boolean hasEnded(Pod pod) {
    return pod.getStatus() != null
        && Set.of("Succeeded", "Failed").contains(String.valueOf(pod.getStatus().getPhase()));
  }
}
