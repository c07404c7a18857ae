package io.weft.vxlan.policy;

import io.weft.vxlan.ffi.Sockets;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.netlink.Attributes;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import io.weft.vxlan.netns.NetworkNamespace;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host's conntrack entries in step with its endpoints. Numbers are those of {@code
 * nfnetlink_conntrack.h}.
 */
final class ConntrackEntries {
  private static final Logger LOG = LoggerFactory.getLogger(ConntrackEntries.class);
  private static final int NEW = 0x100;
  private static final int GET = 0x101;
  private static final int DELETE = 0x102;
  private static final int HEADER_BYTES = 4;
  private static final int NESTED = 0x8000;
  private static final int TUPLE_ORIGINAL = 1;
  private static final int TUPLE_REPLY = 2;
  private static final int PROTOINFO = 4;
  private static final int TIMEOUT = 7;
  private static final int ZONE = 18;
  private static final byte BE_LIBERAL = 0x08;
  private static final int MAX_DUMP_BYTES = 32 << 20;

  private ConntrackEntries() {}

  /**
   * Copies the connections that the endpoint opened into a zone of the calling thread's namespace.
   */
  static void outbound(NetworkNamespace endpoint, Predicate<InetAddress> isOwn, int zone) {
    try (NetlinkSocket from = endpoint.call(() -> NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER));
        NetlinkSocket to = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      List<MessageWriter> copies = new ArrayList<>();
      for (NetlinkMessage message :
          from.dump(new MessageWriter(GET, Netlink.DUMP).u32(0), MAX_DUMP_BYTES)) {
        int family = message.payload().get(0);
        int source = family == Sockets.AF_INET ? 1 : 3;
        Attributes entry = message.attributes(HEADER_BYTES);
        byte[] opener = entry.nested(TUPLE_ORIGINAL).nested(1).octets(source);
        if (opener != null
            && isOwn.test(IpAddress.ofBytes(opener).toInetAddress())
            && Arrays.equals(opener, entry.nested(TUPLE_REPLY).nested(1).octets(source + 1))) {
          copies.add(copy(family, entry, zone));
        }
      }
      var _ = to.execute(copies); // an entry that exists already is fine
    }
  }

  /**
   * Deletes the connections of released addresses, which the next owner would inherit as replies.
   */
  static void delete(Set<InetAddress> addresses, List<Integer> zones) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      List<MessageWriter> deletions = new ArrayList<>();
      for (NetlinkMessage message :
          socket.dump(new MessageWriter(GET, Netlink.DUMP).u32(0), MAX_DUMP_BYTES)) {
        Attributes entry = message.attributes(HEADER_BYTES);
        int zone = entry.be16(ZONE, 0);
        if (zones.contains(zone) && ends(entry).anyMatch(addresses::contains)) {
          deletions.add(
              new MessageWriter(DELETE, Netlink.ACK)
                  .u8(message.payload().get(0))
                  .zeros(3)
                  .attribute(
                      TUPLE_ORIGINAL | NESTED, Objects.requireNonNull(entry.octets(TUPLE_ORIGINAL)))
                  .attributeBe16(ZONE, zone));
        }
      }
      var _ = socket.execute(deletions); // some may have expired since
    } catch (NetlinkException e) {
      LOG.warn("event=conntrack-cleanup-failed cause=\"{}\"", e.getMessage());
    }
  }

  private static Stream<InetAddress> ends(Attributes entry) {
    Attributes ips = entry.nested(TUPLE_ORIGINAL).nested(1);
    return Stream.of(1, 2, 3, 4)
        .flatMap(type -> Stream.ofNullable(ips.octets(type)))
        .map(bytes -> IpAddress.ofBytes(bytes).toInetAddress());
  }

  private static MessageWriter copy(int family, Attributes entry, int zone) {
    MessageWriter copy =
        new MessageWriter(NEW, Netlink.CREATE | Netlink.EXCLUSIVE | Netlink.ACK)
            .u8(family)
            .zeros(3)
            .attribute(
                TUPLE_ORIGINAL | NESTED, Objects.requireNonNull(entry.octets(TUPLE_ORIGINAL)))
            .attribute(TUPLE_REPLY | NESTED, Objects.requireNonNull(entry.octets(TUPLE_REPLY)))
            .attributeU32(TIMEOUT, entry.u32(TIMEOUT, 0))
            .attributeBe16(ZONE, zone);
    int tcpState = entry.nested(PROTOINFO).nested(1).u8(1, 0);
    if (tcpState != 0) {
      byte[] flags = {BE_LIBERAL, BE_LIBERAL}; // the windows cannot be copied
      int info = copy.begin(PROTOINFO | NESTED);
      int tcp = copy.begin(1 | NESTED);
      copy.attributeU8(1, tcpState).attribute(4, flags).attribute(5, flags).end(tcp).end(info);
    }
    return copy;
  }
}
