package io.weft.overlay.service;

import io.weft.overlay.input.Literals;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.security.identity.NodeId;

/**
 * An endpoint that a service selects, as one host sees it.
 *
 * @param nearby whether it is in that host's region
 * @param connections open from that host; counted only for least connections
 */
public record Backend(
    NodeId host,
    EndpointRecord endpoint,
    BackendState state,
    int weight,
    boolean nearby,
    int connections) {

  /**
   * The backend's value of the split's label; empty if the service has no split that lists the
   * value.
   */
  public String group(ServiceSpec spec) {
    return spec.split() == null ? "" : spec.split().groupOf(endpoint.labels()).orElse("");
  }

  /** Whether the service has a split, and this backend lacks its label altogether. */
  public boolean isUnlabelled(ServiceSpec spec) {
    return spec.split() != null && !endpoint.labels().containsKey(spec.split().label());
  }

  /** Whether the split gives this backend's value the share 0, so that it gets no connections. */
  public boolean isWithdrawn(ServiceSpec spec) {
    return spec.split() != null && spec.split().shares().getOrDefault(group(spec), 1) == 0;
  }

  /** A backend's weight: the operator's setting, or else the endpoint's label, or else 1. */
  public static int weightOf(EndpointRecord endpoint, BackendSetting setting) {
    String label = endpoint.labels().get(ServiceSpec.WEIGHT_LABEL);
    if (setting.weight() != 0 || label == null) {
      return Math.max(1, setting.weight());
    }
    return Math.clamp(Literals.integer(label).orElse(1L), 0, BackendSetting.MAX_WEIGHT);
  }
}
