package io.weft.node.api.view;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One overlay network.
 *
 * @param id the identity that never changes or comes back
 * @param subnet IPv4 CIDR, null when the network has IPv6 only
 * @param subnet6 IPv6 CIDR, null when the network has IPv4 only
 * @param hostBlock prefix length of the address block that each host leases
 * @param reserved CIDR: the part of {@code subnet} whose addresses are only had by asking for them,
 *     on any host, or null
 * @param kind "overlay", "internal" (no route out) or "pool" (addresses only)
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
    String kind) {
  /** Older agents send no kind. */
  public NetworkView {
    kind = Objects.requireNonNullElse(kind, "overlay");
  }

  /** An overlay network. */
  public NetworkView(
      String name,
      String id,
      int vni,
      @Nullable String subnet,
      @Nullable String subnet6,
      int mtu,
      int hostBlock,
      @Nullable String reserved) {
    this(name, id, vni, subnet, subnet6, mtu, hostBlock, reserved, "overlay");
  }
}
