package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;

/** Header sizes and fields shared by the encryptor's classes. */
final class Packets {
  /** Holds the largest frame, with headroom and tailroom. */
  static final int BUFFER_BYTES = 68 * 1024;

  static final int ETHERNET_BYTES = 14;
  static final int UDP_BYTES = 8;
  static final int VXLAN_BYTES = 8;

  /** The outer UDP and VXLAN headers, which precede the frame in an ESP payload. */
  static final int TUNNEL_BYTES = UDP_BYTES + VXLAN_BYTES;

  static final int IPV4_BYTES = 20;
  static final int IPV6_BYTES = 40;
  static final int ETHERTYPE_IPV4 = 0x0800;
  static final int ETHERTYPE_IPV6 = 0x86dd;
  static final int TCP = 6;
  static final int UDP = 17;

  static final int TCP_CHECKSUM_AT = 16;

  static final int UDP_CHECKSUM_AT = 6;

  /** Offset and more-fragments bit of an IPv4 header's flags. */
  static final int IPV4_FRAGMENT_BITS = 0x3fff;

  static final int IPV4_DONT_FRAGMENT = 0x4000;

  private Packets() {}

  /** Sets the checksum of an IPv4 header without options. */
  static void checksumIpv4(NativeBuffer buffer, int ip) {
    buffer.put16(ip + 10, 0);
    buffer.put16(ip + 10, ~Checksum.ofPlainIpv4(buffer, ip));
  }

  /** The only valid VXLAN header for a VNI (RFC 7348, section 5). */
  static long vxlanHeader(int vni) {
    return 0x08L << 56 | (long) vni << 8;
  }

  static long destinationMac(NativeBuffer buffer, int frame) {
    return buffer.u64(frame) >>> 16;
  }

  static long sourceMac(NativeBuffer buffer, int frame) {
    return buffer.u64(frame + 6) >>> 16;
  }

  static boolean isUnicast(NativeBuffer buffer, int frame) {
    return (buffer.u8(frame) & 1) == 0;
  }
}
