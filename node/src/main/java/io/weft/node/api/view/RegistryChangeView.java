package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * One thing of the registry as it is after a change. Where there is no key of its kind, it is gone.
 *
 * @param kind "network", "lease", "policy", "service" or "host"
 * @param id what it is found by among its kind
 * @param service without its host: leases tell where it runs
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RegistryChangeView(
    String kind,
    String id,
    @Nullable NetworkView network,
    @Nullable LeaseView lease,
    @Nullable HostView host,
    @Nullable PolicyView policy,
    @Nullable ServiceView service) {
  /** Of anything but a policy or a service. */
  public RegistryChangeView(
      String kind,
      String id,
      @Nullable NetworkView network,
      @Nullable LeaseView lease,
      @Nullable HostView host) {
    this(kind, id, network, lease, host, null, null);
  }
}
