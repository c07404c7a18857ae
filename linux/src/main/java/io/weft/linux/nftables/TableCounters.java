package io.weft.linux.nftables;

import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/** The counters that {@link TableChange#counter} made. */
public final class TableCounters {
  private static final int GETOBJ = 19;
  private static final int OBJ_NAME = 2;
  private static final int OBJ_TYPE = 3;
  private static final int OBJ_DATA = 4;
  private static final int COUNTER_PACKETS = 2;

  private TableCounters() {}

  /**
   * Packets by counter, in the network namespace of the calling thread; empty without that table.
   *
   * @throws io.weft.linux.netlink.NetlinkException why the kernel refused
   */
  public static SortedMap<String, Long> read(String table) {
    return read(Table.inet(table));
  }

  /** Reads the counters of a table of any family. */
  public static SortedMap<String, Long> read(Table table) {
    SortedMap<String, Long> counted = new TreeMap<>();
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      for (NetlinkMessage message :
          socket.dump(
              table
                  .message(GETOBJ, Netlink.DUMP)
                  .attributeBe32(OBJ_TYPE, TableChange.OBJECT_COUNTER))) {
        Attributes counter = message.attributes(TableState.FIXED_BYTES);
        byte[] packets = counter.nested(OBJ_DATA).octets(COUNTER_PACKETS);
        if (packets != null && packets.length == Long.BYTES) {
          counted.put(counter.string(OBJ_NAME, ""), ByteBuffer.wrap(packets).getLong());
        }
      }
    }
    return counted;
  }
}
