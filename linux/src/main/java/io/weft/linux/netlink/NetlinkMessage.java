package io.weft.linux.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A received netlink message.
 *
 * @param type {@code nlmsg_type}
 * @param flags {@code nlmsg_flags}
 * @param sequence the request's sequence number
 * @param payload the bytes after the header, in host byte order
 */
public record NetlinkMessage(int type, int flags, int sequence, ByteBuffer payload) {

  /**
   * Splits a datagram into messages.
   *
   * @throws MalformedMessageException if the lengths are inconsistent
   */
  public static List<NetlinkMessage> split(byte[] datagram) {
    ByteBuffer all = ByteBuffer.wrap(datagram).order(ByteOrder.nativeOrder());
    List<NetlinkMessage> messages = new ArrayList<>();
    int at = 0;
    while (at < datagram.length) {
      int left = datagram.length - at;
      int length = left < MessageWriter.HEADER_BYTES ? 0 : all.getInt(at);
      if (length < MessageWriter.HEADER_BYTES || length > left) {
        throw new MalformedMessageException(
            "a netlink message of " + length + " octets where " + left + " are left");
      }
      messages.add(
          new NetlinkMessage(
              Short.toUnsignedInt(all.getShort(at + 4)),
              Short.toUnsignedInt(all.getShort(at + 6)),
              all.getInt(at + 8),
              all.slice(at + MessageWriter.HEADER_BYTES, length - MessageWriter.HEADER_BYTES)
                  .order(ByteOrder.nativeOrder())));
      at += length + (-length & 3);
    }
    return messages;
  }

  /**
   * Applies a decoder.
   *
   * @throws MalformedMessageException if the message is truncated or invalid
   */
  public <T> T read(Function<NetlinkMessage, T> decoder) {
    try {
      return decoder.apply(this);
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new MalformedMessageException(
          "malformed netlink message of type %d with %d octets: %s"
              .formatted(type, payload.limit(), e.getMessage()));
    }
  }

  /** Parses the attributes that follow the fixed part. */
  public Attributes attributes(int fixedBytes) {
    return Attributes.parse(payload, fixedBytes);
  }
}
