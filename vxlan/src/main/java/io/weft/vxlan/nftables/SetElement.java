package io.weft.vxlan.nftables;

import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.netlink.MessageWriter;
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
 * @param value in the same form, for an element of a map; otherwise empty
 * @param chain where an element of a verdict map jumps; otherwise empty
 */
public record SetElement(String set, String key, String value, String chain) {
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
    return new SetElement(set, key.toString(), "", "");
  }

  /** This key with a value. */
  public SetElement mappedTo(byte[]... values) {
    return new SetElement(set, key, of(set, values).key, "");
  }

  /** This key with a jump. */
  public SetElement jumpingTo(String target) {
    return new SetElement(set, key, "", target);
  }

  void encode(MessageWriter message, boolean withData) {
    int element = message.begin(1 | TableChange.NESTED);
    int keyStart = message.begin(1 | TableChange.NESTED);
    message.attribute(1, bytes()).end(keyStart);
    if (withData && !value.isEmpty()) {
      int data = message.begin(2 | TableChange.NESTED);
      message.attribute(1, value.getBytes(StandardCharsets.ISO_8859_1)).end(data);
    } else if (withData && !chain.isEmpty()) {
      int data = message.begin(2 | TableChange.NESTED);
      int verdict = message.begin(2 | TableChange.NESTED);
      message.attributeBe32(1, RuleWriter.JUMP).attributeString(2, chain).end(verdict).end(data);
    }
    message.end(element);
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
