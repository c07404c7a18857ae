package io.weft.vxlan.nftables;

import io.weft.vxlan.netlink.MessageWriter;

/**
 * Identifies a table.
 *
 * @param family NFPROTO_INET, NFPROTO_IPV4 or NFPROTO_BRIDGE
 */
public record Table(int family, String name) {
  static final int SUBSYSTEM = 10;
  private static final int INET = 1;
  private static final int IPV4 = 2;
  private static final int BRIDGE = 7;

  /** A table that sees IPv4 and IPv6 packets. */
  public static Table inet(String name) {
    return new Table(INET, name);
  }

  /** A table that sees IPv4 packets. Some kernels refuse iptables matches in an inet table. */
  public static Table ipv4(String name) {
    return new Table(IPV4, name);
  }

  /** A table that sees the frames of all bridges. Its devices are their ports. */
  public static Table bridge(String name) {
    return new Table(BRIDGE, name);
  }

  /** Whether it is of the bridge family. */
  public boolean isBridge() {
    return family == BRIDGE;
  }

  MessageWriter message(int type, int flags) {
    return new MessageWriter(SUBSYSTEM << 8 | type, flags)
        .u8(family)
        .u8(0)
        .be16(0)
        .attributeString(1, name);
  }

  @Override
  public String toString() {
    return (isBridge() ? "bridge " : family == IPV4 ? "ip " : "inet ") + name;
  }
}
