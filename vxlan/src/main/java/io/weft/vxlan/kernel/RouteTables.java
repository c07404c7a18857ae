package io.weft.vxlan.kernel;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the routes of every table and owner, in the calling thread's network namespace. */
public final class RouteTables {

  /** A destination, and the index of its device; 0 for a multipath route. */
  public record Entry(IpPrefix destination, int device, boolean linkDown) {}

  private static final int TYPE_OFFSET = 7;
  private static final int FLAGS_OFFSET = 8;
  private static final int RTNH_F_LINKDOWN = 16;

  /** About 60,000 routes; a full Internet table would not fit the heap. */
  static final int MAX_DUMP_BYTES = 4 * 1024 * 1024;

  private RouteTables() {}

  public static boolean hasDefaultRoute(boolean ipv6) throws IOException {
    // The IPv6 table always lists an unreachable default on lo.
    return Files.readAllLines(Path.of("/proc/thread-self/net", ipv6 ? "ipv6_route" : "route"))
        .stream()
        .map(line -> line.split("\\s+", -1))
        .anyMatch(fields ->
            ipv6
                ? fields[1].equals("00") && !fields[9].equals("lo")
                : fields[7].equals("00000000"));
  }

  /**
   * All unicast routes except default routes.
   *
   * @throws io.weft.linux.netlink.NetlinkException if there are too many
   */
  public static List<Entry> read() {
    List<Entry> entries = new ArrayList<>();
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      for (NetlinkMessage message : socket.dump(RouteCodec.dumpRoutes(0, 0, 0), MAX_DUMP_BYTES)) {
        Attributes attributes = message.attributes(Rtnetlink.RTMSG_BYTES);
        int family = message.payload().get(0);
        InetAddress to = LinkCodec.address(attributes.octets(Rtnetlink.RTA_DST));
        if (to != null
            && family == (to instanceof Inet6Address ? Rtnetlink.AF_INET6 : Rtnetlink.AF_INET)
            && message.payload().get(TYPE_OFFSET) == Rtnetlink.RTN_UNICAST) {
          int length = Byte.toUnsignedInt(message.payload().get(1));
          entries.add(
              new Entry(
                  new IpPrefix(to, length),
                  attributes.u32(Rtnetlink.RTA_OIF, 0),
                  (message.payload().getInt(FLAGS_OFFSET) & RTNH_F_LINKDOWN) != 0));
        }
      }
    }
    return entries;
  }
}
