package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * A network to create; the registry chooses defaults for null values.
 *
 * @param subnet IPv4 CIDR
 * @param subnet6 IPv6 CIDR
 * @param vni 1..16777214
 * @param hostBlock prefix length of the block that each host leases
 * @param reserved a CIDR in {@code subnet} for explicitly requested addresses; null for none
 * @param kind "overlay" (default), "internal" or "pool"
 * @param dockerInterfaces with the bandwidth limits, as in {@link NetworkUpdate}
 */
public record NetworkCreation(
    String name,
    @Nullable String subnet,
    @Nullable String subnet6,
    @Nullable Integer vni,
    @Nullable Integer mtu,
    @Nullable Integer hostBlock,
    @Nullable String reserved,
    @Nullable String kind,
    @Nullable String dockerInterfaces,
    @Nullable String ingressBandwidth,
    @Nullable String egressBandwidth) {
  /** An overlay network with the default settings. */
  public static NetworkCreation overlay(
      String name, @Nullable String subnet, @Nullable String subnet6) {
    return new NetworkCreation(
        name, subnet, subnet6, null, null, null, null, null, null, null, null);
  }

  /** A copy that divides the subnet as given. */
  public NetworkCreation withBlocks(@Nullable Integer hostBlock, @Nullable String reserved) {
    return new NetworkCreation(
        name,
        subnet,
        subnet6,
        vni,
        mtu,
        hostBlock,
        reserved,
        kind,
        dockerInterfaces,
        ingressBandwidth,
        egressBandwidth);
  }
}
