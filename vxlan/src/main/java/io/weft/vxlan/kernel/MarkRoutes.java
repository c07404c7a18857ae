package io.weft.vxlan.kernel;

import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ffi.Sockets;
import io.weft.vxlan.netlink.Attributes;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.util.Map;

/**
 * IPv6 routes that only a mark selects, in the calling thread's network namespace.
 *
 * <pre>
 * ip -6 rule add fwmark MARK lookup MARK priority 7938
 * ip -6 route add default dev DEVICE table MARK
 * </pre>
 */
public final class MarkRoutes {
  private static final int PRIORITY = 7938;
  private static final int FRA_FWMARK = 10;
  private static final int PREFIX = 0x77;
  private static final int VNI_BITS = 24;
  private static final int ADD = Netlink.CREATE | Netlink.EXCLUSIVE;

  private MarkRoutes() {}

  /** A network's mark, which is also the number of its table. */
  public static int mark(int vni) {
    return PREFIX << VNI_BITS | vni;
  }

  /** Routes these marks, and no others, to their devices. Unused routes go with their device. */
  public static void apply(Map<Integer, String> devices) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      for (NetlinkMessage message : PolicyRouting.rules(socket, Sockets.AF_INET6)) {
        Attributes rule = message.attributes(Rtnetlink.RTMSG_BYTES);
        int mark = rule.u32(FRA_FWMARK, 0);
        if (mark >>> VNI_BITS == PREFIX && !devices.containsKey(mark)) {
          PolicyRouting.ensure(socket, rule(PolicyRouting.RTM_DELRULE, 0, mark));
        }
      }
      devices.forEach((mark, device) -> add(socket, mark, device));
    }
  }

  public static void remove() {
    try {
      apply(Map.of());
    } catch (NetlinkException e) {
      if (e.errno() != Errno.EOPNOTSUPP && e.errno() != Errno.EAFNOSUPPORT) { // no IPv6 rules
        throw e;
      }
    }
  }

  private static void add(NetlinkSocket socket, int mark, String device) {
    try {
      NetlinkMessage link =
          socket.get(
              new MessageWriter(Rtnetlink.RTM_GETLINK, Netlink.ACK)
                  .u64(0)
                  .u64(0)
                  .attributeString(Rtnetlink.IFLA_IFNAME, device));
      int index = link.payload().getInt(Integer.BYTES);
      PolicyRouting.ensure(
          socket,
          message(Rtnetlink.RTM_NEWROUTE, ADD, mark).attributeU32(Rtnetlink.RTA_OIF, index));
      PolicyRouting.ensure(
          socket, PolicyRouting.protect(rule(PolicyRouting.RTM_NEWRULE, ADD, mark)));
    } catch (NetlinkException e) {
      if (e.errno() != Errno.ENODEV && e.errno() != Errno.ENETDOWN) { // being created or deleted
        throw e;
      }
    }
  }

  private static MessageWriter rule(int type, int flags, int mark) {
    return message(type, flags, mark).attributeU32(FRA_FWMARK, mark);
  }

  private static MessageWriter message(int type, int flags, int table) {
    return PolicyRouting.message(type, flags, Sockets.AF_INET6, 0, table)
        .attributeU32(Rtnetlink.RTA_PRIORITY, PRIORITY);
  }
}
