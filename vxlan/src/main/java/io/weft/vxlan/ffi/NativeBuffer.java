package io.weft.vxlan.ffi;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;

/**
 * Native memory that is read and written for each packet; it is freed once this is unreachable.
 * Offsets and lengths are in bytes. Whatever would reach outside throws {@link
 * IndexOutOfBoundsException}.
 *
 * <p>Numbers are in network order; those with {@code host} in their name are in the machine's, as
 * in the kernel's structures.
 *
 * <p>A {@link MemorySegment} does the same, but each access to one unfolds into dozens of methods:
 * it is slow until the optimising compiler has been at it, and that takes long
 * (docs/internals/runtime.md).
 */
public final class NativeBuffer {
  /** A line of the cache, and the widest vector. */
  private static final int ALIGNMENT_BYTES = 64;

  private static final boolean SWAPPED = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;

  private final ByteBuffer bytes;
  private final MemorySegment segment;
  private final long address;
  private final int size;

  /** So many zeros, at an address that is a multiple of 64. */
  public NativeBuffer(int size) {
    this.size = size;
    bytes =
        ByteBuffer.allocateDirect(size + 2 * ALIGNMENT_BYTES)
            .alignedSlice(ALIGNMENT_BYTES)
            .slice(0, size)
            .order(ByteOrder.nativeOrder());
    segment = MemorySegment.ofBuffer(bytes);
    address = segment.address();
  }

  /** A copy of these. */
  public static NativeBuffer of(byte[] content) {
    NativeBuffer buffer = new NativeBuffer(content.length);
    buffer.put(0, content);
    return buffer;
  }

  public int size() {
    return size;
  }

  /** The same memory, for system calls. */
  public MemorySegment segment() {
    return segment;
  }

  /** Where it begins. This must stay reachable for as long as native code uses the address. */
  public long address() {
    return address;
  }

  /** The same of a part that native code is to read or write, which checks no bounds itself. */
  public long address(int at, int length) {
    return address + Objects.checkFromIndexSize(at, /* size= */ length, /* length= */ size);
  }

  public int u8(int at) {
    return bytes.get(at) & 0xff;
  }

  public int u16(int at) {
    return SWAPPED ? Character.reverseBytes(bytes.getChar(at)) : host16(at);
  }

  public int u32(int at) {
    return SWAPPED ? Integer.reverseBytes(host32(at)) : host32(at);
  }

  public long u64(int at) {
    return SWAPPED ? Long.reverseBytes(host64(at)) : host64(at);
  }

  public void put8(int at, int value) {
    bytes.put(at, (byte) value);
  }

  public void put16(int at, int value) {
    putHost16(at, SWAPPED ? Character.reverseBytes((char) value) : value);
  }

  public void put32(int at, int value) {
    putHost32(at, SWAPPED ? Integer.reverseBytes(value) : value);
  }

  public void put64(int at, long value) {
    putHost64(at, SWAPPED ? Long.reverseBytes(value) : value);
  }

  public int host16(int at) {
    return bytes.getChar(at);
  }

  public int host32(int at) {
    return bytes.getInt(at);
  }

  public long host64(int at) {
    return bytes.getLong(at);
  }

  public void putHost16(int at, int value) {
    bytes.putChar(at, (char) value);
  }

  public void putHost32(int at, int value) {
    bytes.putInt(at, value);
  }

  public void putHost64(int at, long value) {
    bytes.putLong(at, value);
  }

  public void put(int at, byte[] content) {
    bytes.put(at, content);
  }

  public void put(int at, NativeBuffer from, int fromAt, int length) {
    bytes.put(at, from.bytes, fromAt, length);
  }

  /** A copy of a part. */
  public byte[] toArray(int at, int length) {
    byte[] copy = new byte[length];
    bytes.get(at, copy);
    return copy;
  }

  /** A copy of all. */
  public byte[] toArray() {
    return toArray(0, size);
  }
}
