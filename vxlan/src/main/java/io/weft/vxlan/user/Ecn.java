package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;

/**
 * Passes congestion marks from the outer header to the inner one (RFC 6040, section 4.2). The
 * sending side uses that RFC's compatibility mode: the outer header is never ECN-capable.
 */
final class Ecn {
  static final int NOT_ECT = 0;
  static final int ECT_1 = 1;
  static final int ECT_0 = 2;
  static final int CE = 3;
  static final int MASK = 3;

  private static final int ETHERTYPE_VLAN = 0x8100;
  private static final int ETHERTYPE_QINQ = 0x88a8;
  private static final int VLAN_BYTES = 4;

  private Ecn() {}

  /** Updates an Ethernet frame. Returns false if only dropping it can signal the congestion. */
  static boolean decapsulate(int outer, NativeBuffer buffer, int frame, int end) {
    return outer == NOT_ECT || outer == ECT_0 || mark(outer, buffer, frame, end) || outer != CE;
  }

  /** Returns whether the frame holds an ECN-capable packet. */
  private static boolean mark(int outer, NativeBuffer buffer, int frame, int end) {
    for (int ip = frame + Packets.ETHERNET_BYTES;
        ip + Packets.IPV4_BYTES <= end;
        ip += VLAN_BYTES) {
      int type = buffer.u16(ip - 2);
      if (type != ETHERTYPE_VLAN && type != ETHERTYPE_QINQ) {
        boolean ipv6 = type == Packets.ETHERTYPE_IPV6;
        return (ipv6 || type == Packets.ETHERTYPE_IPV4) && markIp(outer, buffer, ip, ipv6);
      }
    }
    return false;
  }

  private static boolean markIp(int outer, NativeBuffer buffer, int ip, boolean ipv6) {
    int shift = ipv6 ? 4 : 0;
    int before = buffer.u16(ip);
    int inner = (before >> shift) & MASK;
    if (inner != NOT_ECT && inner != CE) {
      int after = before ^ ((inner ^ outer) << shift);
      buffer.put16(ip, after);
      if (!ipv6) { // RFC 1624, equation 3
        long sum = (~buffer.u16(ip + 10) & 0xffffL) + (~before & 0xffffL) + after;
        buffer.put16(ip + 10, ~Checksum.fold(sum));
      }
    }
    return inner != NOT_ECT;
  }
}
