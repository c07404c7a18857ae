package io.weft.linux.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds a netlink message: the header, a fixed part, and attributes padded to four bytes. Methods
 * named {@code be} use network byte order, and those named {@code u} use host byte order.
 */
public final class MessageWriter {

  /** Length of {@code struct nlmsghdr}. */
  public static final int HEADER_BYTES = 16;

  /** The size limit of a message, far above any request that Weft sends. */
  public static final int MAX_MESSAGE_BYTES = 16 * 1024;

  private static final int FIRST_CAPACITY_BYTES = 512;
  private static final int ATTRIBUTE_HEADER_BYTES = 4;
  private static final int FLAGS_OFFSET = 6;

  private ByteBuffer buffer =
      ByteBuffer.allocate(FIRST_CAPACITY_BYTES).order(ByteOrder.nativeOrder());

  /** Starts a message. NLM_F_REQUEST is always added to the flags. */
  public MessageWriter(int type, int flags) {
    buffer.putInt(0).putShort((short) type).putShort((short) (flags | Netlink.REQUEST));
    buffer.putInt(0).putInt(0);
  }

  /** Sets NLM_F_ACK. */
  public MessageWriter acknowledged() {
    buffer.putShort(FLAGS_OFFSET, (short) (buffer.getShort(FLAGS_OFFSET) | Netlink.ACK));
    return this;
  }

  public MessageWriter u8(int value) {
    ensureCapacity(1).put((byte) value);
    return this;
  }

  public MessageWriter u16(int value) {
    ensureCapacity(2).putShort((short) value);
    return this;
  }

  public MessageWriter u32(int value) {
    ensureCapacity(4).putInt(value);
    return this;
  }

  public MessageWriter u64(long value) {
    ensureCapacity(8).putLong(value);
    return this;
  }

  public MessageWriter be16(int value) {
    return u8(value >>> 8).u8(value);
  }

  public MessageWriter be32(int value) {
    return be16(value >>> 16).be16(value);
  }

  public MessageWriter bytes(byte[] value) {
    ensureCapacity(value.length).put(value);
    return this;
  }

  /** Adds bytes, zero-padded to {@code width}. */
  public MessageWriter padded(byte[] value, int width) {
    return bytes(value).zeros(width - value.length);
  }

  public MessageWriter zeros(int count) {
    ensureCapacity(count).put(new byte[count]);
    return this;
  }

  public MessageWriter attribute(int type, byte[] value) {
    int mark = begin(type);
    bytes(value);
    return end(mark);
  }

  public MessageWriter attributeU8(int type, int value) {
    int mark = begin(type);
    u8(value);
    return end(mark);
  }

  public MessageWriter attributeU16(int type, int value) {
    int mark = begin(type);
    u16(value);
    return end(mark);
  }

  public MessageWriter attributeBe16(int type, int value) {
    int mark = begin(type);
    be16(value);
    return end(mark);
  }

  public MessageWriter attributeU32(int type, int value) {
    int mark = begin(type);
    u32(value);
    return end(mark);
  }

  public MessageWriter attributeBe32(int type, int value) {
    int mark = begin(type);
    be32(value);
    return end(mark);
  }

  /** Adds an attribute with a zero-terminated string. */
  public MessageWriter attributeString(int type, String value) {
    int mark = begin(type);
    bytes(value.getBytes(StandardCharsets.UTF_8)).u8(0);
    return end(mark);
  }

  /** Starts an attribute whose payload is everything written until {@link #end}. Calls may nest. */
  public int begin(int type) {
    int mark = buffer.position();
    u16(0).u16(type);
    return mark;
  }

  /** Ends the attribute that began at {@code mark}, and pads to four octets. */
  public MessageWriter end(int mark) {
    int length = buffer.position() - mark;
    if (length < ATTRIBUTE_HEADER_BYTES || length > 0xffff) {
      throw new IllegalStateException("attribute of " + length + " octets");
    }
    buffer.putShort(mark, (short) length);
    return zeros(-length & 3);
  }

  /** Fills in the length and sequence number, and returns the padded message. */
  public byte[] finish(int sequence) {
    zeros(-buffer.position() & 3);
    buffer.putInt(0, buffer.position());
    buffer.putInt(8, sequence);
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  /** All that follows the header, for use in other messages. */
  public byte[] payload() {
    return Arrays.copyOfRange(buffer.array(), HEADER_BYTES, buffer.position());
  }

  private ByteBuffer ensureCapacity(int octets) {
    if (buffer.remaining() < octets) {
      int needed = buffer.position() + octets;
      if (needed > MAX_MESSAGE_BYTES) {
        throw new IllegalStateException(
            "a netlink message may have " + MAX_MESSAGE_BYTES + " octets, not " + needed);
      }
      int capacity = Math.min(MAX_MESSAGE_BYTES, Math.max(needed, 2 * buffer.capacity()));
      ByteBuffer larger = ByteBuffer.allocate(capacity).order(ByteOrder.nativeOrder());
      larger.put(buffer.flip());
      buffer = larger;
    }
    return buffer;
  }
}
