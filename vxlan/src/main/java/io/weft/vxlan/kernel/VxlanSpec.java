package io.weft.vxlan.kernel;

import java.net.InetAddress;
import java.util.Objects;

/**
 * A VXLAN device to create: outer UDP checksums zero (the payload is protected by ESP; RFC 6935 for
 * IPv6). The family of {@code local} is the underlay's.
 *
 * @param name device name
 * @param vni VXLAN network identifier
 * @param local source address on the underlay
 * @param port UDP port
 * @param mtu octets of the largest inner IP packet
 * @param dontFragment whether outer IPv4 headers have DF set
 * @param learning whether it learns MACs and floods ARP and ND, instead of proxying them
 */
public record VxlanSpec(
    String name,
    int vni,
    InetAddress local,
    int port,
    int mtu,
    boolean dontFragment,
    boolean learning) {

  /** Describes a device that proxies ARP and ND. */
  public VxlanSpec(
      String name, int vni, InetAddress local, int port, int mtu, boolean dontFragment) {
    this(name, vni, local, port, mtu, dontFragment, false);
  }

  /** Checks the required fields. */
  public VxlanSpec {
    Objects.requireNonNull(name);
    Objects.requireNonNull(local);
  }

  /** The settings that the kernel must report for this device; otherwise it is recreated. */
  public VxlanSettings settings() {
    return new VxlanSettings(vni, local, port, learning, !learning, dontFragment, true);
  }
}
