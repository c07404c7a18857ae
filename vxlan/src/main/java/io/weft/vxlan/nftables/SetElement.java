package io.weft.vxlan.nftables;

import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An element of a named set.
 *
 * @param key one character per byte, which is compact and comparable
 */
public record SetElement(String set, String key) {
  private static final int IFNAMSIZ = 16;
  private static final int GETSET = 10;
  private static final int GETSETELEM = 13;

  /** An element with one value, or with a concatenation. */
  public static SetElement of(String set, byte[]... values) {
    StringBuilder key = new StringBuilder();
    for (byte[] value : values) {
      key.append(new String(value, StandardCharsets.ISO_8859_1));
      key.repeat('\0', values.length == 1 ? 0 : -value.length & 3);
    }
    return new SetElement(set, key.toString());
  }

  /** An interface name as a value. */
  public static byte[] device(String name) {
    return Arrays.copyOf(name.getBytes(StandardCharsets.UTF_8), IFNAMSIZ);
  }

  /** The key as the kernel stores it. */
  public byte[] bytes() {
    return key.getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * Reads the elements of the chosen sets in the calling thread's namespace; none without the
   * table.
   */
  public static Set<SetElement> read(Table table, Predicate<String> sets) {
    Set<SetElement> found = new HashSet<>();
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      List<String> names =
          socket.dump(table.message(GETSET, Netlink.DUMP)).stream()
              .map(set -> set.attributes(TableState.FIXED_BYTES).string(2, ""))
              .filter(sets)
              .toList();
      for (String set : names) {
        socket.dump(table.message(GETSETELEM, Netlink.DUMP).attributeString(2, set)).stream()
            .flatMap(
                message -> message.attributes(TableState.FIXED_BYTES).nested(3).items().stream())
            .flatMap(element -> Stream.ofNullable(element.nested(1).octets(1)))
            .forEach(key -> found.add(of(set, key)));
      }
    } catch (NetlinkException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
    }
    return found;
  }
}
