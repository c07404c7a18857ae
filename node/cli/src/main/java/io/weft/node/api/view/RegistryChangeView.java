package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A registry object after a change. It was deleted if the field for its kind is absent.
 *
 * @param kind "network", "lease", "policy", "service", "host", "dns" or "identity"
 * @param id unique within its kind
 * @param service without its host, which the leases give
 * @param dns a custom record set or forwarded zone
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RegistryChangeView(
    String kind,
    String id,
    @Nullable NetworkView network,
    @Nullable LeaseView lease,
    @Nullable HostView host,
    @Nullable PolicyView policy,
    @Nullable ServiceView service,
    @Nullable DnsRecordView dns,
    @Nullable IdentityView identity) {
  /** A change to the object, which is the view for its kind, or null if it was deleted. */
  public static RegistryChangeView of(String kind, String id, @Nullable Record object) {
    return new RegistryChangeView(
        kind,
        id,
        object instanceof NetworkView network ? network : null,
        object instanceof LeaseView lease ? lease : null,
        object instanceof HostView host ? host : null,
        object instanceof PolicyView policy ? policy : null,
        object instanceof ServiceView service ? service : null,
        object instanceof DnsRecordView dns ? dns : null,
        object instanceof IdentityView identity ? identity : null);
  }
}
