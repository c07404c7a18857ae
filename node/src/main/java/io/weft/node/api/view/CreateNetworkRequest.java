package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A network to create; what is null is chosen by the registry.
 *
 * @param subnet IPv4 CIDR
 * @param subnet6 IPv6 CIDR
 * @param vni 1..16777214
 * @param mtu bytes
 * @param hostBlock prefix length of the address block that each host leases
 * @param reserved CIDR: a part of {@code subnet} whose addresses are only had by asking for them,
 *     on any host; none if null
 * @param kind "overlay" (the default), "internal" or "pool"; omitted if null, because older agents
 *     refuse unknown keys
 */
public record CreateNetworkRequest(
    String name,
    @Nullable String subnet,
    @Nullable String subnet6,
    @Nullable Integer vni,
    @Nullable Integer mtu,
    @Nullable Integer hostBlock,
    @Nullable String reserved,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String kind) {
  /** An overlay network. */
  public CreateNetworkRequest(
      String name,
      @Nullable String subnet,
      @Nullable String subnet6,
      @Nullable Integer vni,
      @Nullable Integer mtu,
      @Nullable Integer hostBlock,
      @Nullable String reserved) {
    this(name, subnet, subnet6, vni, mtu, hostBlock, reserved, null);
  }
}
