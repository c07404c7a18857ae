package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;

/**
 * The header before each frame on a TAP with IFF_VNET_HDR: {@code struct
 * virtio_net_hdr_v1_hash_tunnel} of linux/virtio_net.h, in host byte order. Its offsets are
 * relative to the frame.
 */
final class VnetHeader {
  static final int BYTES = 24;

  /** The checksum at (start + offset) holds only the pseudo-header's sum. */
  static final int NEEDS_CHECKSUM = 1;

  static final int NO_SEGMENTS = 0;
  static final int TCP4 = 1;
  static final int TCP6 = 4;
  static final int UDP = 5;

  /** GSO inside a UDP tunnel over IPv4; the next is for IPv6. */
  static final int TUNNEL4 = 0x20;

  static final int TUNNEL6 = 0x40;

  /** The first segment has CWR set. */
  private static final int ECN = 0x80;

  private static final int TYPE = 1;
  private static final int HEADER_LENGTH = 2;
  private static final int SEGMENT_SIZE = 4;
  private static final int CHECKSUM_START = 6;
  private static final int CHECKSUM_OFFSET = 8;
  private static final int OUTER_TRANSPORT = 20;
  private static final int INNER_NETWORK = 22;

  private VnetHeader() {}

  static boolean needsChecksum(NativeBuffer buffer, int at) {
    return (buffer.u8(at) & NEEDS_CHECKSUM) != 0;
  }

  /** TCP4, TCP6, UDP or NO_SEGMENTS. */
  static int type(NativeBuffer buffer, int at) {
    return buffer.u8(at + TYPE) & ~(TUNNEL4 | TUNNEL6 | ECN);
  }

  static boolean isTunnelled(NativeBuffer buffer, int at) {
    return (buffer.u8(at + TYPE) & (TUNNEL4 | TUNNEL6)) != 0;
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

  /** Where the inner IP header begins; only with a tunnel. */
  static int innerNetwork(NativeBuffer buffer, int at) {
    return buffer.host16(at + INNER_NETWORK);
  }

  /** Writes the header for a non-GSO frame with complete checksums. */
  static void plain(NativeBuffer buffer, int at) {
    for (int i = 0; i < BYTES; i += Long.BYTES) {
      buffer.put64(at + i, 0);
    }
  }

  /**
   * Writes the header for a tunnelled GSO frame.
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
      int checksumOffset,
      int outerTransport,
      int innerNetwork) {
    plain(buffer, at);
    buffer.put8(at, NEEDS_CHECKSUM);
    buffer.put8(at + TYPE, type);
    buffer.putHost16(at + HEADER_LENGTH, headerLength);
    buffer.putHost16(at + SEGMENT_SIZE, segmentSize);
    buffer.putHost16(at + CHECKSUM_START, checksumStart);
    buffer.putHost16(at + CHECKSUM_OFFSET, checksumOffset);
    buffer.putHost16(at + OUTER_TRANSPORT, outerTransport);
    buffer.putHost16(at + INNER_NETWORK, innerNetwork);
  }
}
