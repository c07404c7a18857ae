package io.weft.vxlan.service;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ffi.Sockets;
import io.weft.vxlan.gateway.Sysctl;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.ip.MacAddress;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.PolicyRouting;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The rtnetlink requests that only services need. */
final class BridgeRequests implements AutoCloseable {
  /** IFLA_BRPORT_MODE. */
  static final int HAIRPIN = 4;

  /** IFLA_BRPORT_NEIGH_SUPPRESS. */
  static final int ANSWERS_ARP = 32;

  /** The routing table, and the priority of its rules. */
  private static final int TABLE = 7940;

  private static final int RTM_GETLINK = 18;
  private static final int RTM_SETLINK = 19;
  private static final int RTM_NEWROUTE = 24;
  private static final int RTM_GETNEIGH = 30;
  private static final int RTM_NEWRULE = 32;
  private static final int RTM_DELRULE = 33;
  private static final int AF_BRIDGE = 7;
  private static final int IFINFO_BYTES = 16;
  private static final int INDEX_AT = 4;
  private static final int FLAGS_AT = 8;
  private static final int IFF_NOARP = 0x80;
  private static final int NDMSG_BYTES = 12;
  private static final int IFLA_IFNAME = 3;
  private static final int IFLA_MASTER = 10;
  private static final int IFLA_PROTINFO = 12;
  private static final int NESTED = 0x8000;
  private static final int NDA_IFINDEX = 8;
  private static final int NUD_PERMANENT = 0x80;
  private static final int FRA_IIFNAME = 3;
  private static final int FRA_PRIORITY = 6;
  private static final int RTA_DST = 1;
  private static final int RTA_OIF = 4;
  private static final int RTA_TABLE = 15;

  private final NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE);

  /** Sets a flag on those of a bridge's ports that are chosen by name. */
  void setPortFlag(LinkState bridge, Predicate<String> ports, int flag, boolean on) {
    List<MessageWriter> requests = new ArrayList<>();
    int value = on ? 1 : 0;
    for (NetlinkMessage link : portsOf(bridge, ports)) {
      if (link.attributes(IFINFO_BYTES).nested(IFLA_PROTINFO).u8(flag, 0) != value) {
        MessageWriter request = port(RTM_SETLINK, Netlink.ACK, link.payload().getInt(INDEX_AT));
        int settings = request.begin(IFLA_PROTINFO | NESTED);
        requests.add(request.attributeU8(flag, value).end(settings));
      }
    }
    var _ = socket.execute(requests); // a port may have been detached since
  }

  /**
   * The bridge answers no ARP on a NOARP port, so arp_ignore takes over hiding the host's
   * addresses.
   */
  void allowArp(LinkState bridge) {
    List<MessageWriter> requests = new ArrayList<>();
    for (NetlinkMessage link : portsOf(bridge, DeviceNames::isPort)) {
      if ((link.payload().getInt(FLAGS_AT) & IFF_NOARP) != 0) {
        new Sysctl(false, nameOf(link), "arp_ignore").set(true);
        requests.add(
            new MessageWriter(RTM_SETLINK, Netlink.ACK)
                .u32(0)
                .u32(link.payload().getInt(INDEX_AT))
                .u32(0)
                .u32(IFF_NOARP));
      }
    }
    var _ = socket.execute(requests);
  }

  private List<NetlinkMessage> portsOf(LinkState bridge, Predicate<String> names) {
    return socket.dump(port(RTM_GETLINK, Netlink.DUMP, 0)).stream()
        .filter(
            link ->
                link.attributes(IFINFO_BYTES).u32(IFLA_MASTER, 0) == bridge.index()
                    && names.test(nameOf(link)))
        .toList();
  }

  private static String nameOf(NetlinkMessage link) {
    return link.attributes(IFINFO_BYTES).string(IFLA_IFNAME, "");
  }

  private static MessageWriter port(int type, int flags, int index) {
    return new MessageWriter(type, flags).u8(AF_BRIDGE).zeros(3).u32(index).u64(0);
  }

  Map<InetAddress, MacAddress> permanentNeighbours(LinkState bridge) {
    Map<InetAddress, MacAddress> found = new HashMap<>();
    for (NetlinkMessage message :
        socket.dump(
            new MessageWriter(RTM_GETNEIGH, Netlink.DUMP)
                .zeros(NDMSG_BYTES)
                .attributeU32(NDA_IFINDEX, bridge.index()))) {
      byte[] ip = message.attributes(NDMSG_BYTES).octets(1);
      byte[] mac = message.attributes(NDMSG_BYTES).octets(2);
      if (ip != null && mac != null && (message.payload().getShort(8) & NUD_PERMANENT) != 0) {
        found.put(IpAddress.ofBytes(ip).toInetAddress(), MacAddress.of(mac));
      }
    }
    return found;
  }

  /** Routes the subnet back to the bridge, only for packets that came from it. */
  void addRoute(LinkState bridge, IpPrefix subnet) {
    int create = Netlink.ACK | Netlink.CREATE;
    socket.execute(
        inTable(RTM_NEWROUTE, create | Netlink.REPLACE, subnet.isIpv6(), subnet.length())
            .attribute(RTA_DST, subnet.base().toBytes())
            .attributeU32(RTA_OIF, bridge.index()));
    try {
      socket.execute(
          PolicyRouting.protect(
              rule(RTM_NEWRULE, create | Netlink.EXCLUSIVE, bridge.name(), subnet.isIpv6())));
    } catch (NetlinkException e) {
      if (e.errno() != Errno.EEXIST) {
        throw e;
      }
    }
  }

  /** Removes whichever of the bridge's rules exist. Its routes are then unused, and go with it. */
  void removeRules(String bridge) {
    for (int copy = 0; copy < 2; copy++) { // 0.2.0 leaves one without a protocol
      var _ =
          socket.execute(
              List.of(
                  rule(RTM_DELRULE, Netlink.ACK, bridge, false),
                  rule(RTM_DELRULE, Netlink.ACK, bridge, true)));
    }
  }

  private static MessageWriter rule(int type, int flags, String bridge, boolean ipv6) {
    return inTable(type, flags, ipv6, 0)
        .attributeString(FRA_IIFNAME, bridge)
        .attributeU32(FRA_PRIORITY, TABLE);
  }

  /** Routes and rules have the same header; 1 is RTN_UNICAST and FR_ACT_TO_TBL. */
  private static MessageWriter inTable(int type, int flags, boolean ipv6, int prefixLength) {
    return new MessageWriter(type, flags)
        .u8(ipv6 ? Sockets.AF_INET6 : Sockets.AF_INET)
        .u8(prefixLength)
        .zeros(5)
        .u8(1)
        .u32(0)
        .attributeU32(RTA_TABLE, TABLE);
  }

  @Override
  public void close() {
    socket.close();
  }
}
