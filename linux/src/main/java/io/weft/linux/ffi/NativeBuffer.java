package io.weft.linux.ffi;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;

/**
 * Bounds-checked native memory for the packet path, freed when unreachable. Offsets and lengths are
 * in bytes. Accessors use network byte order, unless their name contains {@code host}.
 *
 * <p>{@link MemorySegment} access goes through dozens of methods, and is slow until C2 has compiled
 * it (design/runtime.md).
 */
public final class NativeBuffer {
  /** A cache line, and the widest vector register. */
  private static final int ALIGNMENT_BYTES = 64;

  private static final boolean SWAPPED = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;

  private final ByteBuffer bytes;
  private final MemorySegment segment;
  private final long address;
  private final int size;

  /** Allocates zeroed, 64-byte-aligned memory. */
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

  public static NativeBuffer of(byte[] content) {
    NativeBuffer buffer = new NativeBuffer(content.length);
    buffer.put(0, content);
    return buffer;
  }

  public int size() {
    return size;
  }

  /** This buffer's memory as a segment, for system calls. */
  public MemorySegment segment() {
    return segment;
  }

  /**
   * The buffer's native address. This buffer must stay reachable while native code uses the
   * address.
   */
  public long address() {
    return address;
  }

  /** Checks a range's bounds on behalf of native code, and returns its address. */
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

  public byte[] toArray(int at, int length) {
    byte[] copy = new byte[length];
    bytes.get(at, copy);
    return copy;
  }

  public byte[] toArray() {
    return toArray(0, size);
  }
}
