package io.weft.linux.nftables;

import io.weft.linux.ffi.Errno;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkSocket;
import java.util.List;

/**
 * Identifies a table.
 *
 * @param family an NFPROTO_ constant
 */
public record Table(int family, String name) {
  static final int SUBSYSTEM = 10;
  private static final int GETTABLE = 1;
  private static final int GETRULE = 7;
  private static final int FLAGS = 2;
  private static final int DORMANT = 1;
  private static final int INET = 1;
  private static final int IPV4 = 2;
  private static final int BRIDGE = 7;
  private static final int IPV6 = 10;

  /** A table that sees IPv4 and IPv6 packets. */
  public static Table inet(String name) {
    return new Table(INET, name);
  }

  /** A table that sees IPv4 packets. Some kernels refuse iptables matches in an inet table. */
  public static Table ipv4(String name) {
    return new Table(IPV4, name);
  }

  /** A table for IPv6 only. */
  public static Table ipv6(String name) {
    return new Table(IPV6, name);
  }

  /** A table that sees the frames of all bridges. Its devices are their ports. */
  public static Table bridge(String name) {
    return new Table(BRIDGE, name);
  }

  /**
   * The active tables of every family in the calling thread's namespace; none without nf_tables.
   */
  public static List<Table> all() {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      return socket.dump(new MessageWriter(SUBSYSTEM << 8 | GETTABLE, Netlink.DUMP).u32(0)).stream()
          .filter(table ->
              (Integer.reverseBytes(table.attributes(TableState.FIXED_BYTES).u32(FLAGS, 0))
                      & DORMANT)
                  == 0)
          .map(table ->
              new Table(
                  table.payload().get(0), table.attributes(TableState.FIXED_BYTES).string(1, "")))
          .toList();
    } catch (NetlinkException e) {
      if (e.errno() == Errno.EINVAL || e.errno() == Errno.EOPNOTSUPP) {
        return List.of();
      }
      throw e;
    }
  }

  /** Whether the table exists in the calling thread's namespace, and has a rule. */
  public boolean hasRules() {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      return !socket.dump(message(GETRULE, Netlink.DUMP), TableState.MAX_DUMP_BYTES).isEmpty();
    } catch (NetlinkException e) {
      return e.errno() != Errno.ENOENT;
    }
  }

  /** Whether the table is of the bridge family. */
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
