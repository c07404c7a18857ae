package io.weft.vxlan.kernel;

import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The kernel's ARP or NDP table, which all network namespaces share.
 *
 * @param limit {@code gc_thresh3}, the most dynamic entries
 * @param overflows how many entries it has refused since boot
 */
public record NeighbourTable(boolean ipv6, int limit, long overflows) {

  private static final int RTM_GETNEIGHTBL = 66;
  private static final int NDTMSG_BYTES = 4;
  private static final int NDTA_THRESH3 = 4;
  private static final int NDTA_STATS = 7;

  /** The offset of {@code ndts_table_fulls} in {@code struct ndt_stats}. */
  private static final int TABLE_FULLS_OFFSET = 80;

  /** Reads both tables by netlink, since only the initial namespace has their sysctls. */
  public static List<NeighbourTable> read() {
    List<NeighbourTable> tables = new ArrayList<>();
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      for (NetlinkMessage message :
          socket.dump(new MessageWriter(RTM_GETNEIGHTBL, Netlink.DUMP).zeros(NDTMSG_BYTES))) {
        Attributes attributes = message.attributes(NDTMSG_BYTES);
        ByteBuffer stats = attributes.find(NDTA_STATS);
        if (stats != null) { // the other messages describe one device each
          tables.add(
              new NeighbourTable(
                  message.payload().get(0) == Rtnetlink.AF_INET6,
                  attributes.u32(NDTA_THRESH3, 0),
                  stats.getLong(TABLE_FULLS_OFFSET)));
        }
      }
    }
    return tables;
  }

  /** The name of the sysctl for threshold 1, 2 or 3. */
  public String sysctl(int threshold) {
    return "net.%s.neigh.default.gc_thresh%d".formatted(ipv6 ? "ipv6" : "ipv4", threshold);
  }
}
