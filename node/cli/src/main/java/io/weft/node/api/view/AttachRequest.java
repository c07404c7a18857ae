package io.weft.node.api.view;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint to create.
 *
 * @param netns the absolute path of its network namespace
 * @param ip null for the next free address in this host's block
 * @param name null to derive one from its ID
 * @param labels null for none
 * @param ifname null for the first free of "weft0", "weft1"...
 * @param aliases additional DNS names
 * @param dns whether the namespace gets a resolver
 * @param defaultRoute whether it gets masqueraded outbound traffic
 * @param allowedAddresses additional source addresses or CIDRs
 */
public record AttachRequest(
    String network,
    String netns,
    @Nullable String ip,
    @Nullable String name,
    @Nullable SortedMap<String, String> labels,
    @Nullable String ifname,
    @Nullable List<String> aliases,
    @Nullable Boolean dns,
    @Nullable Boolean defaultRoute,
    @Nullable List<String> allowedAddresses) {
  public AttachRequest {
    labels =
        labels == null ? new TreeMap<>() : Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  /** An endpoint for which the agent chooses everything. */
  public static AttachRequest withDefaults(String network, String netns) {
    return new AttachRequest(network, netns, null, null, null, null, null, null, null, null);
  }

  /** The labels, never null. */
  @Override
  public SortedMap<String, String> labels() {
    return labels == null ? new TreeMap<>() : labels;
  }
}
