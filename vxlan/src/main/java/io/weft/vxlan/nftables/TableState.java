package io.weft.vxlan.nftables;

import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A table of the family inet as the kernel has it: two are equal while nobody has changed a rule.
 *
 * @param rules each in the kernel's own words; none where the table is missing or dormant
 * @param comments of the rules that have one
 */
public record TableState(List<ByteBuffer> rules, List<String> comments) {
  /** Of a table that does nothing. */
  public static final TableState NONE = new TableState(List.of(), List.of());

  private static final int GETTABLE = 1;
  private static final int GETRULE = 7;
  private static final int TABLE_FLAGS = 2;

  /**
   * Of {@code struct nfgenmsg}, which counts the changes of all tables and is left out for that.
   */
  private static final int FIXED_BYTES = 4;

  /** Copies the lists. */
  public TableState {
    rules = List.copyOf(rules);
    comments = List.copyOf(comments);
  }

  /**
   * Reads it in the network namespace of the calling thread.
   *
   * @throws NetlinkException why the kernel refused
   */
  public static TableState read(String table) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      NetlinkMessage head = socket.get(TableChange.message(GETTABLE, Netlink.ACK, table));
      return head.attributes(FIXED_BYTES).u32(TABLE_FLAGS, 0) != 0
          ? NONE
          : of(socket.dump(TableChange.message(GETRULE, Netlink.DUMP, table)));
    } catch (NetlinkException e) {
      if (e.errno() == Errno.ENOENT) {
        return NONE;
      }
      throw e;
    }
  }

  private static TableState of(List<NetlinkMessage> dump) {
    List<ByteBuffer> rules = new ArrayList<>();
    List<String> comments = new ArrayList<>();
    for (NetlinkMessage rule : dump) {
      rules.add(rule.payload().duplicate().position(FIXED_BYTES));
      byte[] data = rule.attributes(FIXED_BYTES).octets(RuleWriter.USERDATA);
      if (data != null && data.length > 3) { // type, length, text, zero
        comments.add(new String(data, 2, data.length - 3, StandardCharsets.US_ASCII));
      }
    }
    return new TableState(rules, comments);
  }
}
