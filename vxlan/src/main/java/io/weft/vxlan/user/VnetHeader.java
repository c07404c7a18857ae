package io.weft.vxlan.user;

import io.weft.vxlan.ffi.NativeBuffer;

/**
 * What a TAP with IFF_VNET_HDR puts before each frame and wants before each frame (linux/
 * virtio_net.h, {@code struct virtio_net_hdr_v1_hash_tunnel}), in the machine's byte order. Offsets
 * in it are counted from the frame's first byte.
 */
final class VnetHeader {
  static final int BYTES = 24;

  /** The checksum at (start + offset) holds only the pseudo-header's sum. */
  static final int NEEDS_CHECKSUM = 1;

  static final int NO_SEGMENTS = 0;
  static final int TCP4 = 1;
  static final int TCP6 = 4;
  static final int UDP = 5;

  /** The frame that is to be segmented is inside of a UDP tunnel over IPv4, or over IPv6. */
  static final int TUNNEL4 = 0x20;

  static final int TUNNEL6 = 0x40;

  /** The first segment tells of congestion. */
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

  /** Where the transport header begins, which the checksum covers from there on. */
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

  /** An ordinary frame, whose checksums are right. */
  static void plain(NativeBuffer buffer, int at) {
    for (int i = 0; i < BYTES; i += Long.BYTES) {
      buffer.put64(at + i, 0);
    }
  }

  /**
   * A frame of several segments inside of a tunnel.
   *
   * @param headerLength bytes up to the payload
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
