package io.weft.vxlan.kernel;

/**
 * What Weft sets on a port of its bridges (IFLA_BRPORT_*, {@code linux/if_link.h}).
 *
 * @param learning whether the bridge learns addresses behind this port from frames
 * @param unicastFlood whether frames for unknown destinations leave by this port
 * @param hairpin whether a frame may leave by the port that it came from
 * @param suppressArp whether the bridge responds to ARP and ND for the neighbours behind this port
 */
public record PortSettings(
    boolean learning, boolean unicastFlood, boolean hairpin, boolean suppressArp) {
  /** Without hairpin. */
  public PortSettings(boolean learning, boolean unicastFlood) {
    this(learning, unicastFlood, false, false);
  }
}
