package io.weft.vxlan.kernel;

/**
 * The options that Weft sets on its bridges (IFLA_BR_*, {@code linux/if_link.h}).
 *
 * @param stp spanning tree; off, as an overlay has no loops
 * @param multicastSnooping off, so that neighbour discovery reaches every port without a querier
 * @param netfilter whether br_netfilter handles this bridge, whatever the global sysctls say
 */
public record BridgeSettings(boolean stp, boolean multicastSnooping, boolean netfilter) {

  /** Weft's default bridge settings. */
  public static final BridgeSettings WEFT = new BridgeSettings(false, false, false);

  public static BridgeSettings withNetfilter(boolean on) {
    return new BridgeSettings(false, false, on);
  }
}
