package io.weft.linux.nftables;

import io.weft.linux.ffi.Errno;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A table as the kernel has it: two are equal while nobody has changed a rule.
 *
 * @param digest of the rules as the kernel encodes them, which are too large to keep for each
 *     endpoint
 * @param comments of the first few rules that have one
 */
public record TableState(String digest, List<String> comments) {
  /** The state of a table that is missing, dormant or without rules. */
  public static final TableState NONE = new TableState("none", List.of());

  /** The state of a table that is too large to be read, and so is not as Weft wrote it. */
  public static final TableState OVERSIZED = new TableState("oversized", List.of());

  /**
   * The size limit of a dump, since an endpoint can add any number of rules. A network's policies
   * always produce less.
   */
  static final int MAX_DUMP_BYTES = 4 * 1024 * 1024;

  private static final int MAX_COMMENTS = 8;

  private static final int GETTABLE = 1;
  private static final int GETRULE = 7;
  private static final int TABLE_FLAGS = 2;

  /**
   * The size of {@code struct nfgenmsg}. Digests skip it, because it counts the changes of all
   * tables.
   */
  static final int FIXED_BYTES = 4;

  /** Copies the list. */
  public TableState {
    comments = List.copyOf(comments);
  }

  /**
   * Reads a table's state in the network namespace of the calling thread.
   *
   * @throws NetlinkException why the kernel refused
   */
  public static TableState read(Table table) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      NetlinkMessage head = socket.get(table.message(GETTABLE, Netlink.ACK));
      return head.attributes(FIXED_BYTES).u32(TABLE_FLAGS, 0) != 0
          ? NONE
          : of(socket.dump(table.message(GETRULE, Netlink.DUMP), MAX_DUMP_BYTES));
    } catch (NetlinkException e) {
      if (e.errno() == Errno.ENOENT) {
        return NONE;
      }
      if (e.errno() == Errno.EMSGSIZE) {
        return OVERSIZED;
      }
      throw e;
    }
  }

  private static TableState of(List<NetlinkMessage> dump) {
    MessageDigest digest = sha256();
    List<String> comments = new ArrayList<>();
    for (NetlinkMessage rule : dump) {
      digest.update(rule.payload().duplicate().position(FIXED_BYTES));
      byte[] data = rule.attributes(FIXED_BYTES).octets(RuleWriter.USERDATA);
      if (data != null && data.length > 3 && comments.size() < MAX_COMMENTS) {
        // type, length, text, zero
        comments.add(new String(data, 2, data.length - 3, StandardCharsets.US_ASCII));
      }
    }
    return dump.isEmpty()
        ? NONE
        : new TableState(HexFormat.of().formatHex(digest.digest()), comments);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
