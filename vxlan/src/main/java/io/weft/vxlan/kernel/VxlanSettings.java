package io.weft.vxlan.kernel;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the kernel reports for a VXLAN device (IFLA_VXLAN_*, {@code linux/if_link.h}).
 *
 * @param vni VXLAN network identifier
 * @param local source address on the underlay; null when unset
 * @param port UDP port
 * @param learning whether it learns addresses from frames
 * @param proxy whether it answers ARP and neighbour solicitations from its neighbour table
 * @param dontFragment whether outer IPv4 headers have DF set
 * @param lowPorts whether it sends only from ports up to {@link #LAST_SOURCE_PORT}
 */
public record VxlanSettings(
    int vni,
    @Nullable InetAddress local,
    int port,
    boolean learning,
    boolean proxy,
    boolean dontFragment,
    boolean lowPorts) {

  /**
   * The highest VXLAN source port. It is privileged, which distinguishes a device's frames from
   * those forged by an ordinary user.
   */
  public static final int LAST_SOURCE_PORT = 1023;

  public static final int FIRST_SOURCE_PORT = 768;
}
