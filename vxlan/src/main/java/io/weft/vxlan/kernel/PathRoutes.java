package io.weft.vxlan.kernel;

import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ffi.SocketAddresses;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.netlink.Attributes;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Gives VXLAN a route to the peers that are away from home. The kernel routes a frame before it
 * encrypts it, and an alias or an unreachable address has no route. Other traffic is unaffected.
 * Works in the calling thread's network namespace.
 *
 * <pre>
 * ip rule add to PEER ipproto udp dport VXLAN lookup 7943
 * ip route add default dev UNDERLAY table 7943
 * </pre>
 */
public final class PathRoutes {
  private static final int TABLE = 7943;
  private static final int PRIORITY = 7943;

  // linux/rtnetlink.h and linux/fib_rules.h. Rules and routes share a header layout and attributes.
  private static final int FRA_DPORT_RANGE = 24;
  private static final int LOOPBACK_INDEX = 1;

  private final int family;
  private final byte[] portRange;
  private boolean clean;

  public PathRoutes(InetAddress local, int vxlanPort) {
    family = SocketAddresses.family(local);
    portRange =
        ByteBuffer.allocate(Integer.BYTES)
            .order(ByteOrder.nativeOrder())
            .putChar((char) vxlanPort)
            .putChar((char) vxlanPort)
            .array();
  }

  /** Routes these peers, and no others, to the underlay device with this index. */
  public void apply(Set<InetAddress> peers, int device) {
    if (peers.isEmpty() || device == LOOPBACK_INDEX) { // routes over loopback bypass IPsec
      remove();
      return;
    }
    clean = false;
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      PolicyRouting.ensure(
          socket,
          message(Rtnetlink.RTM_NEWROUTE, Netlink.CREATE | Netlink.EXCLUSIVE, 0)
              .attributeU32(Rtnetlink.RTA_OIF, device));
      Set<InetAddress> missing = new HashSet<>(peers);
      prune(socket, missing);
      for (InetAddress peer : missing) {
        PolicyRouting.ensure(
            socket,
            PolicyRouting.protect(rule(PolicyRouting.RTM_NEWRULE, peer.getAddress()))
                .attributeU8(PolicyRouting.FRA_IP_PROTO, PolicyRouting.UDP)
                .attribute(FRA_DPORT_RANGE, portRange));
      }
    }
  }

  public void remove() {
    if (!clean) {
      try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
        prune(socket, new HashSet<>());
        PolicyRouting.ensure(socket, message(Rtnetlink.RTM_DELROUTE, 0, 0));
      } catch (NetlinkException e) {
        if (e.errno() != Errno.EOPNOTSUPP && e.errno() != Errno.EAFNOSUPPORT) { // no policy routing
          throw e;
        }
      }
      clean = true;
    }
  }

  /** Deletes unwanted rules, and removes the peers that have theirs from the set. */
  private void prune(NetlinkSocket socket, Set<InetAddress> wanted) {
    for (NetlinkMessage message : PolicyRouting.rules(socket, family)) {
      Attributes rule = message.attributes(Rtnetlink.RTMSG_BYTES);
      byte[] peer = rule.octets(Rtnetlink.RTA_DST);
      if (peer == null || rule.u32(PolicyRouting.RTA_TABLE, 0) != TABLE) {
        continue;
      }
      if (!Arrays.equals(rule.octets(FRA_DPORT_RANGE), portRange)
          || !wanted.remove(IpAddress.ofBytes(peer).toInetAddress())) {
        PolicyRouting.ensure(socket, rule(PolicyRouting.RTM_DELRULE, peer));
      }
    }
  }

  private MessageWriter rule(int type, byte[] peer) {
    return message(type, 0, peer.length * Byte.SIZE).attribute(Rtnetlink.RTA_DST, peer);
  }

  private MessageWriter message(int type, int flags, int prefixLength) {
    return PolicyRouting.message(type, flags, family, prefixLength, TABLE)
        .attributeU32(Rtnetlink.RTA_PRIORITY, PRIORITY);
  }
}
