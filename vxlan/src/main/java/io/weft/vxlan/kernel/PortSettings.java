package io.weft.vxlan.kernel;

/**
 * The options that Weft sets on a port of its bridges (IFLA_BRPORT_*, {@code linux/if_link.h}).
 *
 * @param learning whether the bridge learns addresses behind this port from frames
 * @param unicastFlood whether frames for unknown destinations leave by this port
 * @param hairpin whether a frame may leave by the port that it came from
 * @param suppressArp whether the bridge responds to ARP and ND for the neighbours behind this port
 * @param multicastFlood whether other ports' multicast leaves by this port
 * @param broadcastFlood the same for broadcast
 * @param isolated whether frames from other isolated ports are kept from this port
 */
public record PortSettings(
    boolean learning,
    boolean unicastFlood,
    boolean hairpin,
    boolean suppressArp,
    boolean multicastFlood,
    boolean broadcastFlood,
    boolean isolated) {
  /** A TAP port gets only the frames that a static entry sends there. */
  public static final PortSettings TAP =
      new PortSettings(false, false, false, false, false, false, true);

  /** Creates settings with the kernel's defaults for the other options. */
  public PortSettings(
      boolean learning, boolean unicastFlood, boolean hairpin, boolean suppressArp) {
    this(learning, unicastFlood, hairpin, suppressArp, true, true, false);
  }

  /** Creates settings with hairpin mode off. */
  public PortSettings(boolean learning, boolean unicastFlood) {
    this(learning, unicastFlood, false, false);
  }

  public PortSettings withIsolation(boolean on) {
    return new PortSettings(
        learning, unicastFlood, hairpin, suppressArp, multicastFlood, broadcastFlood, on);
  }
}
