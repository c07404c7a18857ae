package io.weft.hostnet.policy;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Builds the response of a closed port: a TCP reset, or ICMP "port unreachable" for UDP. */
final class RejectPacket {
  private static final int IPV4_BYTES = 20;
  private static final int IPV6_BYTES = 40;
  private static final int TCP_BYTES = 20;
  private static final int UDP_BYTES = 8;
  private static final int ICMP_BYTES = 8;
  private static final int FRAGMENT_OFFSET = 0x1fff;
  private static final int DONT_FRAGMENT = 0x4000;
  private static final byte TTL = 64;
  private static final short FIVE_WORDS_RST_ACK = 0x5014;
  private static final short PORT_UNREACHABLE = 0x0303;
  private static final short PORT_UNREACHABLE_V6 = 0x0104;

  private RejectPacket() {}

  static boolean isIpv6(byte[] packet) {
    return packet[0] >> 4 == 6;
  }

  /**
   * The IP packet that rejects a SYN or a datagram, given its first bytes. Null for a truncated
   * header, a later fragment or an IPv6 extension header.
   */
  static byte @Nullable [] responseTo(byte[] denied) {
    if (denied.length < IPV4_BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(denied);
    boolean ipv6 = isIpv6(denied);
    int header = ipv6 ? IPV6_BYTES : (denied[0] & 0xf) * Integer.BYTES;
    if (denied.length < header + UDP_BYTES || (!ipv6 && (in.getShort(6) & FRAGMENT_OFFSET) != 0)) {
      return null;
    }
    return switch (denied[ipv6 ? 6 : 9]) {
      case Protocols.TCP -> {
        ByteBuffer reset = ByteBuffer.allocate(TCP_BYTES);
        reset.putShort(in.getShort(header + 2)).putShort(in.getShort(header));
        reset.putInt(0).putInt(in.getInt(header + 4) + 1).putShort(FIVE_WORDS_RST_ACK);
        yield withIpHeader(denied, Protocols.TCP, reset.array());
      }
      case Protocols.UDP -> {
        ByteBuffer error = ByteBuffer.allocate(ICMP_BYTES + header + UDP_BYTES);
        error.putShort(ipv6 ? PORT_UNREACHABLE_V6 : PORT_UNREACHABLE);
        error.put(ICMP_BYTES, denied, 0, header + UDP_BYTES);
        yield withIpHeader(denied, ipv6 ? Protocols.ICMPV6 : Protocols.ICMP, error.array());
      }
      default -> null;
    };
  }

  private static byte[] withIpHeader(byte[] denied, int protocol, byte[] payload) {
    boolean ipv6 = isIpv6(denied);
    int header = ipv6 ? IPV6_BYTES : IPV4_BYTES;
    int total = header + payload.length;
    ByteBuffer out = ByteBuffer.allocate(total);
    if (ipv6) {
      out.putInt(6 << 28).putShort((short) payload.length).put((byte) protocol).put(TTL);
    } else {
      out.putInt((0x45 << 24) | total)
          .putInt(DONT_FRAGMENT)
          .put(TTL)
          .put((byte) protocol)
          .putShort((short) 0);
    }
    int source = out.position();
    int size = (header - source) / 2;
    out.put(denied, source + size, size).put(denied, source, size).put(payload);
    if (!ipv6) {
      out.putShort(10, checksum(out, 0, header, 0));
    }
    // Only ICMPv4 has no pseudo-header.
    short sum =
        protocol == Protocols.ICMP
            ? checksum(out, header, total, 0)
            : checksum(out, source, total, protocol + payload.length);
    return out.putShort(header + (protocol == Protocols.TCP ? 16 : 2), sum).array();
  }

  /** The Internet checksum (RFC 1071) of an even number of bytes. */
  private static short checksum(ByteBuffer data, int from, int to, int initial) {
    int sum = initial;
    for (int at = from; at < to; at += Short.BYTES) {
      sum += data.getChar(at);
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return (short) ~sum;
  }
}
