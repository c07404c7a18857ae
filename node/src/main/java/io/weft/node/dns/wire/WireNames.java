package io.weft.node.dns.wire;

import io.netty.buffer.ByteBuf;

/**
 * Reads names for policy decisions. Netty's decoder cannot tell a dot in a label from a separator.
 */
final class WireNames {
  /** Replaces each byte that no host name has. No rule matches it. */
  static final char INVALID = '?';

  private static final int MAX_LABEL = 63;
  private static final int MAX_LENGTH = 253;
  private static final int MAX_POINTERS = 127;
  private static final int POINTER = 0xc0;

  private WireNames() {}

  /**
   * Reads a name in lower case, without a trailing dot. The message must start at index 0.
   *
   * @throws IndexOutOfBoundsException if it is malformed
   */
  static String read(ByteBuf in) {
    StringBuilder name = new StringBuilder();
    ByteBuf labels = in;
    int pointers = 0;
    for (int length = labels.readUnsignedByte(); length != 0; length = labels.readUnsignedByte()) {
      if (length >= POINTER && pointers++ < MAX_POINTERS) {
        int target = ((length - POINTER) << Byte.SIZE) | labels.readUnsignedByte();
        labels = in.duplicate().readerIndex(target);
        continue;
      }
      name.append(name.isEmpty() ? "" : ".");
      if (length > MAX_LABEL || name.length() + length > MAX_LENGTH) {
        throw new IndexOutOfBoundsException("name too long");
      }
      for (int i = 0; i < length; i++) {
        char c = Character.toLowerCase((char) labels.readUnsignedByte());
        name.append(
            (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' ? c : INVALID);
      }
    }
    return name.toString();
  }
}
