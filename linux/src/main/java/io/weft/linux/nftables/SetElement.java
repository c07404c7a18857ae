package io.weft.linux.nftables;

import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkSocket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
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

  static Stream<SetElement> read(NetlinkSocket socket, Table table, String set) {
    return socket.dump(table.message(GETSETELEM, Netlink.DUMP).attributeString(2, set)).stream()
        .flatMap(message -> message.attributes(TableState.FIXED_BYTES).nested(3).items().stream())
        .map(element ->
            new SetElement(
                set,
                text(element.nested(1)),
                text(element.nested(2)),
                element.nested(2).nested(2).string(2, "")));
  }

  private static String text(Attributes data) {
    byte[] value = data.octets(1);
    return value == null ? "" : new String(value, StandardCharsets.ISO_8859_1);
  }
}
