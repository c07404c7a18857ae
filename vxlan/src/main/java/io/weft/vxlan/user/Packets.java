package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;

/** Header sizes and fields shared by the encryptor's classes. */
final class Packets {
  static final int ETHERNET_BYTES = 14;
  static final int UDP_BYTES = 8;
  static final int VXLAN_BYTES = 8;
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
}
