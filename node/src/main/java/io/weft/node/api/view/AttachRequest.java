package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint to make.
 *
 * @param network the name of the network
 * @param netns absolute path of the network namespace to put it in, as nsenter takes
 * @param ip the address wanted, null for the next free one of the block of this host
 * @param name its name, null to derive one from its identity
 * @param labels null counts as none
 * @param ifname the interface name inside the namespace, null for the first free "weft0",
 *     "weft1"...
 * @param aliases further DNS names
 * @param dns whether the namespace gets a resolver
 * @param defaultRoute whether it gets masqueraded outbound traffic
 * @param allowedAddresses further addresses or CIDRs that it may use
 */
public record AttachRequest(
    String network,
    String netns,
    @Nullable String ip,
    @Nullable String name,
    @Nullable SortedMap<String, String> labels,
    @Nullable String ifname,
    // Omitted when unset, because older agents refuse unknown keys.
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> aliases,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean dns,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean defaultRoute,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> allowedAddresses) {
  /** Copies the labels, so that the request never changes. */
  public AttachRequest {
    labels =
        labels == null ? new TreeMap<>() : Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  /** A request without allowed addresses. */
  public AttachRequest(
      String network,
      String netns,
      @Nullable String ip,
      @Nullable String name,
      @Nullable SortedMap<String, String> labels,
      @Nullable String ifname,
      @Nullable List<String> aliases,
      @Nullable Boolean dns,
      @Nullable Boolean defaultRoute) {
    this(network, netns, ip, name, labels, ifname, aliases, dns, defaultRoute, null);
  }

  /** A request for the interface alone. */
  public AttachRequest(
      String network,
      String netns,
      @Nullable String ip,
      @Nullable String name,
      @Nullable SortedMap<String, String> labels,
      @Nullable String ifname) {
    this(network, netns, ip, name, labels, ifname, null, null, null, null);
  }

  /** The labels, never null. */
  @Override
  public SortedMap<String, String> labels() {
    return labels == null ? new TreeMap<>() : labels;
  }
}
