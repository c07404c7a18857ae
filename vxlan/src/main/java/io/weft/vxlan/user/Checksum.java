package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * The Internet checksum (RFC 1071). Results are folded but not complemented. Bulk data is summed
 * eight bytes at a time in host order, which only byte-swaps the result (section 2 B).
 */
final class Checksum {
  private static final ValueLayout.OfLong WORDS = ValueLayout.JAVA_LONG_UNALIGNED;
  private static final boolean SWAPPED = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
  private static final int MIN_VECTOR_WORDS = 64;

  private Checksum() {}

  /** The sum over {@code length} bytes, an odd last one padded with zero. */
  static int sum(NativeBuffer data, int at, int length) {
    int count = length / Long.BYTES;
    long sum =
        count < MIN_VECTOR_WORDS ? fewWords(data, at, count) : manyWords(data.segment(), at, count);
    int i = count * Long.BYTES;
    long rest = 0;
    if (i < length
        && count > 0) { // reread the last eight bytes, and shift out those already summed
      long last = data.host64(at + length - Long.BYTES);
      int added = (i + Long.BYTES - length) * Byte.SIZE;
      rest = SWAPPED ? last >>> added : last << added;
      i = length;
    }
    for (int shift = 0; i < length; i++, shift += 8) {
      long octet = data.u8(at + i);
      rest |= SWAPPED ? octet << shift : octet << (56 - shift);
    }
    int folded = fold(sum + halves(rest));
    return SWAPPED ? Short.toUnsignedInt(Short.reverseBytes((short) folded)) : folded;
  }

  /**
   * Sums a few words without {@link MemorySegment}, which is slow until the optimizing compiler has
   * run.
   */
  private static long fewWords(NativeBuffer data, int at, int count) {
    long sum = 0;
    for (int word = 0; word < count; word++) {
      sum += halves(data.host64(at + word * Long.BYTES));
    }
    return sum;
  }

  /** Sums bulk data. Keep one index and one accumulator, so that the JIT vectorizes the loop. */
  private static long manyWords(MemorySegment words, int at, int count) {
    long sum = 0;
    for (int word = 0; word < count; word++) {
      sum += halves(words.get(WORDS, at + (long) word * Long.BYTES));
    }
    return sum;
  }

  /** Sums a header, which is too short to vectorize. The length must be a multiple of four. */
  static int ofHeader(NativeBuffer data, int at, int length) {
    long sum = 0;
    for (int i = 0; i < length; i += Integer.BYTES) {
      sum += Integer.toUnsignedLong(data.u32(at + i));
    }
    return fold(sum);
  }

  /** Sums an IPv4 header without options, in an unrolled loop. */
  static int ofPlainIpv4(NativeBuffer data, int at) {
    return fold(
        halves(data.u64(at))
            + halves(data.u64(at + 8))
            + Integer.toUnsignedLong(data.u32(at + 16)));
  }

  private static long halves(long value) {
    return (value & 0xffff_ffffL) + (value >>> 32);
  }

  /** Folds the carries into 16 bits. */
  static int fold(long sum) {
    long folded = halves(sum);
    folded = (folded & 0xffff) + (folded >>> 16);
    folded = (folded & 0xffff) + (folded >>> 16);
    return (int) ((folded & 0xffff) + (folded >>> 16));
  }

  /**
   * The sum over the pseudo-header of TCP or UDP (RFC 9293, section 3.1; RFC 8200, section 8.1).
   *
   * @param ip offset of the IPv4 or IPv6 header
   * @param bytes of the transport's header and payload
   */
  static int pseudo(NativeBuffer data, int ip, boolean ipv6, int protocol, int bytes) {
    int addresses = ipv6 ? ofHeader(data, ip + 8, 32) : ofHeader(data, ip + 12, 8);
    return fold((long) addresses + protocol + bytes);
  }
}
