package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * An overlay network.
 *
 * @param id immutable and never reused
 * @param subnet IPv4 CIDR, or null
 * @param subnet6 IPv6 CIDR, or null
 * @param hostBlock prefix length of the block that each host leases
 * @param reserved a CIDR in {@code subnet} for explicitly requested addresses, or null
 * @param kind "overlay", "internal" (no route out) or "pool" (addresses only)
 * @param labelServices whether its endpoints' labels may define services
 * @param dockerInterfaces "hidden" or "one"; null for a pool
 * @param ingressBandwidth with {@code egressBandwidth}, each endpoint's default limit, such as
 *     "10mbit"; null if unlimited
 */
public record NetworkView(
    String name,
    String id,
    int vni,
    @Nullable String subnet,
    @Nullable String subnet6,
    int mtu,
    int hostBlock,
    @Nullable String reserved,
    String kind,
    boolean labelServices,
    @Nullable String dockerInterfaces,
    @Nullable String ingressBandwidth,
    @Nullable String egressBandwidth) {}
