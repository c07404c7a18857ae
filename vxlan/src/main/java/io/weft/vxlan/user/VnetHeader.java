package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;

/**
 * The header before each frame on a TAP with IFF_VNET_HDR: {@code struct virtio_net_hdr} of
 * linux/virtio_net.h, in host byte order. Its offsets are relative to the frame.
 */
final class VnetHeader {
  static final int BYTES = 10;

  /** The checksum at (start + offset) holds only the pseudo-header's sum. */
  static final int NEEDS_CHECKSUM = 1;

  static final int NO_SEGMENTS = 0;
  static final int TCP4 = 1;
  static final int TCP6 = 4;
  static final int UDP = 5;

  /** The first segment has CWR set. */
  private static final int ECN = 0x80;

  private static final int TYPE = 1;
  private static final int HEADER_LENGTH = 2;
  private static final int SEGMENT_SIZE = 4;
  private static final int CHECKSUM_START = 6;
  private static final int CHECKSUM_OFFSET = 8;

  private VnetHeader() {}

  static boolean needsChecksum(NativeBuffer buffer, int at) {
    return (buffer.u8(at) & NEEDS_CHECKSUM) != 0;
  }

  /** TCP4, TCP6, UDP or NO_SEGMENTS. */
  static int type(NativeBuffer buffer, int at) {
    return buffer.u8(at + TYPE) & ~ECN;
  }

  /** Bytes of payload in each segment but the last. */
  static int segmentSize(NativeBuffer buffer, int at) {
    return buffer.host16(at + SEGMENT_SIZE);
  }

  /** Offset of the transport header, where the checksum starts. */
  static int checksumStart(NativeBuffer buffer, int at) {
    return buffer.host16(at + CHECKSUM_START);
  }

  static int checksumOffset(NativeBuffer buffer, int at) {
    return buffer.host16(at + CHECKSUM_OFFSET);
  }

  /** Writes the header for a non-GSO frame with complete checksums. */
  static void plain(NativeBuffer buffer, int at) {
    buffer.putHost64(at, 0);
    buffer.putHost16(at + CHECKSUM_OFFSET, 0);
  }

  /**
   * Writes the header for a GSO frame.
   *
   * @param headerLength the payload's offset
   */
  static void segmented(
      NativeBuffer buffer,
      int at,
      int type,
      int headerLength,
      int segmentSize,
      int checksumStart,
      int checksumOffset) {
    buffer.put8(at, NEEDS_CHECKSUM);
    buffer.put8(at + TYPE, type);
    buffer.putHost16(at + HEADER_LENGTH, headerLength);
    buffer.putHost16(at + SEGMENT_SIZE, segmentSize);
    buffer.putHost16(at + CHECKSUM_START, checksumStart);
    buffer.putHost16(at + CHECKSUM_OFFSET, checksumOffset);
  }
}
