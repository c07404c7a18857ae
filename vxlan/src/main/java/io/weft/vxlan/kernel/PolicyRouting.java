package io.weft.vxlan.kernel;

import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.netlink.Attributes;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Weft's routes in further tables, and rules, in the namespace of the thread that opens it. */
public final class PolicyRouting implements AutoCloseable {
  /** A route to a device, by interface index. */
  public record Entry(int table, IpPrefix destination, int device) {}

  static final int RTM_NEWRULE = 32;
  static final int RTM_DELRULE = 33;
  private static final int RTM_GETRULE = 34;
  private static final int RTPROT_KERNEL = 2;
  private static final int FRA_PROTOCOL = 21;
  private static final int RTA_PREFSRC = 7;
  static final int RTA_TABLE = 15;
  private static final int FRA_SRC = 2;
  private static final int FRA_PRIORITY = 6;
  private static final int FRA_SUPPRESS_PREFIXLEN = 14;
  private static final int FRA_TABLE = 15;
  static final int FRA_IP_PROTO = 22;
  private static final int FRA_SPORT_RANGE = 23;
  static final int UDP = 17;
  private static final int AFTER_MAIN_PRIORITY = 37_940;
  private static final int FR_ACT_TO_TBL = 1;
  private static final int RULE_PRIORITY = 7940;
  private static final int FIRST_REPLY_TABLE = 79_400_000;
  private static final int FIRST_SUBNET_TABLE = 794_000_000;

  private final NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE);

  /** Whether the kernel has rules for this address's IP version. */
  public boolean isSupported(InetAddress address) {
    try {
      return !socket
          .dump(
              new MessageWriter(RTM_GETRULE, Netlink.DUMP)
                  .u8(EntryCodec.family(address))
                  .zeros(Rtnetlink.RTMSG_BYTES - 1))
          .isEmpty();
    } catch (NetlinkException _) {
      return false;
    }
  }

  /** Weft's routes outside the main table. */
  public Set<Entry> entries() {
    Set<Entry> entries = new HashSet<>();
    for (NetlinkMessage message :
        socket.dump(EntryCodec.dumpRoutes(), RouteTables.MAX_DUMP_BYTES)) {
      Attributes all = message.attributes(Rtnetlink.RTMSG_BYTES);
      InetAddress to = LinkCodec.address(all.octets(Rtnetlink.RTA_DST));
      int table = all.u32(RTA_TABLE, Rtnetlink.RT_TABLE_MAIN);
      int length = Byte.toUnsignedInt(message.payload().get(1));
      int protocol = Byte.toUnsignedInt(message.payload().get(5));
      if (to != null && table != Rtnetlink.RT_TABLE_MAIN && protocol == Route.PROTOCOL) {
        entries.add(new Entry(table, new IpPrefix(to, length), all.u32(Rtnetlink.RTA_OIF, 0)));
      }
    }
    return entries;
  }

  public void put(Entry entry) {
    socket.execute(
        EntryCodec.putRoute(entry.device(), onLink(entry.destination()))
            .attributeU32(RTA_TABLE, entry.table()));
  }

  public void remove(Entry entry) {
    ensure(
        EntryCodec.removeRoute(entry.device(), onLink(entry.destination()))
            .attributeU32(RTA_TABLE, entry.table()));
  }

  /** Adds a route of the main table with a preferred source. */
  public void putWithSource(IpPrefix destination, int device, InetAddress source) {
    socket.execute(
        EntryCodec.putRoute(device, onLink(destination))
            .attribute(RTA_PREFSRC, source.getAddress()));
  }

  /** Gives packets from this address a default route of their own, or with null takes it away. */
  public void defaultRouteFrom(InetAddress source, int device, @Nullable InetAddress via) {
    int table = FIRST_REPLY_TABLE + device;
    if (via != null) {
      socket.execute(
          EntryCodec.putRoute(device, Route.byDefault(via, "", 0)).attributeU32(RTA_TABLE, table));
    }
    ensure(
        rule(via != null, source, RULE_PRIORITY, Rtnetlink.RT_TABLE_MAIN)
            .attributeU32(FRA_SUPPRESS_PREFIXLEN, 0));
    ensure(rule(via != null, source, RULE_PRIORITY + 1, table));
  }

  /**
   * Lets UDP from these ports use {@link #defaultRouteFrom}'s route if it has no other, as it is
   * routed before it has a source address. Without ports, removes all such rules.
   */
  public void lastResortForUdp(InetAddress family, int device, List<Integer> ports) {
    int table = FIRST_REPLY_TABLE + device;
    for (int port : ports) {
      ensure(
          rule(true, family, 0, AFTER_MAIN_PRIORITY, table)
              .attributeU8(FRA_IP_PROTO, UDP)
              .attributeU32(FRA_SPORT_RANGE, port << Short.SIZE | port));
    }
    boolean more = ports.isEmpty();
    while (more) {
      more = ensure(socket, rule(false, family, 0, AFTER_MAIN_PRIORITY, table));
    }
  }

  /** Makes packets from this address to its subnet leave through this device. */
  public void addSubnetRouteFrom(IpPrefix source, int device) {
    int table = FIRST_SUBNET_TABLE + device;
    put(new Entry(table, IpPrefix.around(source.ip(), source.length()), device));
    ensure(rule(true, source.address(), RULE_PRIORITY - 1, table));
  }

  /** Removes the rule; the route goes with its device. */
  public void removeSubnetRouteFrom(IpPrefix source, int device) {
    ensure(rule(false, source.address(), RULE_PRIORITY - 1, FIRST_SUBNET_TABLE + device));
  }

  private static Route onLink(IpPrefix destination) {
    return new Route(destination, null, "");
  }

  private static MessageWriter rule(boolean add, InetAddress source, int priority, int table) {
    return rule(add, source, IpPrefix.host(source).length(), priority, table);
  }

  private static MessageWriter rule(
      boolean add, InetAddress source, int length, int priority, int table) {
    return new MessageWriter(
            add ? RTM_NEWRULE : RTM_DELRULE,
            Netlink.ACK | (add ? Netlink.CREATE | Netlink.EXCLUSIVE : 0))
        .u8(EntryCodec.family(source))
        .u8(0)
        .u8(length)
        .zeros(4)
        .u8(FR_ACT_TO_TBL)
        .u32(0)
        .attribute(FRA_SRC, source.getAddress())
        .attributeU32(FRA_PRIORITY, priority)
        .attributeU32(FRA_TABLE, table);
  }

  /** Keeps systemd-networkd from deleting a new rule: it spares only the kernel's. */
  public static MessageWriter protect(MessageWriter rule) {
    return rule.attributeU8(FRA_PROTOCOL, RTPROT_KERNEL);
  }

  /** Starts a route or a rule, which have the same header. A new route is protected like a rule. */
  static MessageWriter message(int type, int flags, int family, int prefixLength, int table) {
    return new MessageWriter(type, Netlink.ACK | flags)
        .u8(family)
        .u8(prefixLength)
        .zeros(3)
        .u8(type == Rtnetlink.RTM_NEWROUTE ? RTPROT_KERNEL : 0)
        .u8(0)
        .u8(Rtnetlink.RTN_UNICAST) // in a rule: FR_ACT_TO_TBL
        .u32(0)
        .attributeU32(RTA_TABLE, table);
  }

  static List<NetlinkMessage> rules(NetlinkSocket socket, int family) {
    return socket.dump(
        new MessageWriter(RTM_GETRULE, Netlink.DUMP).u8(family).zeros(Rtnetlink.RTMSG_BYTES - 1));
  }

  private void ensure(MessageWriter request) {
    ensure(socket, request);
  }

  /** Accepts that the change has already been made, and then returns false. */
  static boolean ensure(NetlinkSocket socket, MessageWriter request) {
    try {
      socket.execute(request);
      return true;
    } catch (NetlinkException e) {
      if (e.errno() != Errno.EEXIST && e.errno() != Errno.ENOENT && e.errno() != Errno.ESRCH) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
