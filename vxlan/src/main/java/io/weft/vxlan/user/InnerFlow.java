package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.ETHERNET_BYTES;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV4;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV6;
import static io.weft.vxlan.user.Packets.IPV4_BYTES;
import static io.weft.vxlan.user.Packets.IPV4_DONT_FRAGMENT;
import static io.weft.vxlan.user.Packets.IPV4_FRAGMENT_BITS;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.TCP;
import static io.weft.vxlan.user.Packets.TCP_CHECKSUM_AT;
import static io.weft.vxlan.user.Packets.UDP;
import static io.weft.vxlan.user.Packets.UDP_BYTES;
import static io.weft.vxlan.user.Packets.UDP_CHECKSUM_AT;
import static io.weft.vxlan.user.Packets.VXLAN_BYTES;

import io.weft.linux.ffi.NativeBuffer;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Decides whether consecutive packets can be merged. Stricter than the kernel's GRO: it excludes
 * VLAN tags, IP options, fragments, TCP flags other than ACK and PSH, and missing or invalid
 * checksums.
 *
 * <p>Offsets are relative to the outer UDP header, where the decrypted payload starts.
 */
final class InnerFlow {
  private static final int ETHERNET = UDP_BYTES + VXLAN_BYTES;
  private static final int IP = ETHERNET + ETHERNET_BYTES;
  private static final int MIN_TCP_BYTES = 20;
  private static final int ACK = 0x10;
  private static final int PSH = 0x08;
  private static final int VALID_SUM = 0xffff;

  /** The most header words to compare, enough for IPv6 and the longest TCP header. */
  private static final int MAX_WORDS = (IP + IPV6_BYTES + 60) / Long.BYTES + 1;

  private static final long[][] FIXED_BITS = {
    fixedBits(false, false), fixedBits(false, true), fixedBits(true, false), fixedBits(true, true)
  };

  private boolean ipv6;
  private boolean tcp;
  private int transport;
  private int headerBytes;
  private int segmentBytes;
  private int nextSequence;
  private int nextId;
  private boolean fixedId;
  private boolean pushed;

  /** Starts a flow with this packet, if it can be merged. */
  boolean begin(NativeBuffer buffer, int at, int length, boolean mergeUdp) {
    int type = length < IP + IPV4_BYTES ? 0 : buffer.u16(at + ETHERNET + 12);
    if (type == ETHERTYPE_IPV4) {
      ipv6 = false;
      transport = IP + IPV4_BYTES;
    } else if (type == ETHERTYPE_IPV6) {
      ipv6 = true;
      transport = IP + IPV6_BYTES;
    } else {
      return false;
    }
    if (length < transport + MIN_TCP_BYTES || !plainNetwork(buffer, at + IP, length - IP)) {
      return false;
    }
    int protocol = buffer.u8(at + IP + (ipv6 ? 6 : 9));
    tcp = protocol == TCP;
    if (!tcp && !(mergeUdp && protocol == UDP)) {
      return false;
    }
    int header = at + transport;
    headerBytes = transport + (tcp ? (buffer.u8(header + 12) >> 4) * 4 : UDP_BYTES);
    segmentBytes = length - headerBytes;
    pushed = tcp && (buffer.u8(header + 13) & PSH) != 0;
    if (pushed
        || segmentBytes <= 0
        || headerBytes < transport + (tcp ? MIN_TCP_BYTES : UDP_BYTES)
        || !plainTransport(buffer, header, length - transport)
        || !hasValidChecksum(buffer, at, length)) {
      return false;
    }
    nextSequence = tcp ? buffer.u32(header + 4) + segmentBytes : 0;
    nextId = ipv6 ? 0 : buffer.u16(at + IP + 4) + 1;
    fixedId = !ipv6 && (buffer.u16(at + IP + 6) & IPV4_DONT_FRAGMENT) != 0;
    return true;
  }

  private boolean plainNetwork(NativeBuffer buffer, int ip, int length) {
    return ipv6
        ? buffer.u8(ip) >> 4 == 6 && buffer.u16(ip + 4) + IPV6_BYTES == length
        : buffer.u8(ip) == 0x45
            && buffer.u16(ip + 2) == length
            && (buffer.u16(ip + 6) & IPV4_FRAGMENT_BITS) == 0
            && Checksum.ofPlainIpv4(buffer, ip) == VALID_SUM;
  }

  private boolean plainTransport(NativeBuffer buffer, int header, int length) {
    return tcp
        ? (buffer.u8(header + 13) & ~PSH) == ACK
        : buffer.u16(header + 4) == length && buffer.u16(header + UDP_CHECKSUM_AT) != 0;
  }

  private boolean hasValidChecksum(NativeBuffer buffer, int at, int length) {
    int bytes = length - transport;
    int addresses = ipv6 ? 32 : 8; // the pseudo-header's addresses precede the transport header
    long sum = Checksum.sum(buffer, at + transport - addresses, addresses + bytes);
    return Checksum.fold(sum + (tcp ? TCP : UDP) + bytes) == VALID_SUM;
  }

  /** Adds the packet if it continues the flow that starts at offset {@code first}. */
  boolean tryAppend(NativeBuffer buffer, int first, int at, int length) {
    int payload = length - headerBytes;
    if (payload <= 0 || payload > segmentBytes || !sameHeaders(buffer, first, at)) {
      return false;
    }
    int ip = at + IP;
    if (!plainNetwork(buffer, ip, length - IP)
        || !plainTransport(buffer, at + transport, length - transport)
        || (!ipv6 && !fixedId && buffer.u16(ip + 4) != (nextId & 0xffff))
        || (tcp && buffer.u32(at + transport + 4) != nextSequence)
        || !hasValidChecksum(buffer, at, length)) {
      return false;
    }
    nextSequence += payload;
    nextId++;
    pushed = tcp && (buffer.u8(at + transport + 13) & PSH) != 0;
    return true;
  }

  /**
   * A mask of the header bits that must match within a flow: all except lengths, checksums, the
   * IPv4 ID, and TCP's sequence number and PSH.
   */
  private static long[] fixedBits(boolean ipv6, boolean tcp) {
    byte[] bits = new byte[MAX_WORDS * Long.BYTES];
    Arrays.fill(bits, (byte) -1);
    ByteBuffer fields = ByteBuffer.wrap(bits).putInt(4, 0);
    if (ipv6) {
      fields.putShort(IP + 4, (short) 0);
    } else {
      fields.putInt(IP + 2, 0).putShort(IP + 10, (short) 0);
    }
    int transport = IP + (ipv6 ? IPV6_BYTES : IPV4_BYTES);
    fields.putInt(transport + 4, 0);
    if (tcp) {
      fields.put(transport + 13, (byte) ~PSH).putShort(transport + TCP_CHECKSUM_AT, (short) 0);
    }
    long[] words = new long[MAX_WORDS];
    fields.asLongBuffer().get(words);
    return words;
  }

  /**
   * Whether two packets' headers belong to one flow. Headers never end on a word boundary, so the
   * last word's extra bytes are shifted out.
   */
  private boolean sameHeaders(NativeBuffer buffer, int a, int b) {
    long[] fixed = FIXED_BITS[(ipv6 ? 2 : 0) + (tcp ? 1 : 0)];
    int last = headerBytes / Long.BYTES;
    long different =
        (difference(buffer, a, b, last) & fixed[last])
            >>> (Long.SIZE - headerBytes % Long.BYTES * Byte.SIZE);
    for (int word = 0; word < last; word++) {
      different |= difference(buffer, a, b, word) & fixed[word];
    }
    return different == 0;
  }

  private static long difference(NativeBuffer buffer, int a, int b, int word) {
    return buffer.u64(a + word * Long.BYTES) ^ buffer.u64(b + word * Long.BYTES);
  }

  /** Whether PSH or a short segment ends the merge. */
  boolean isLast(int payload) {
    return pushed || payload < segmentBytes;
  }

  int headerBytes() {
    return headerBytes;
  }

  /**
   * Rewrites the headers for the merged frame, and writes its {@link VnetHeader}.
   *
   * @param length total length from the outer UDP header
   */
  void finish(NativeBuffer buffer, int at, int length) {
    int ip = at + IP;
    if (ipv6) {
      buffer.put16(ip + 4, length - IP - IPV6_BYTES);
    } else {
      buffer.put16(ip + 2, length - IP);
      Packets.checksumIpv4(buffer, ip);
    }
    int header = at + transport;
    int bytes = length - transport;
    if (tcp) {
      if (pushed) {
        buffer.put8(header + 13, buffer.u8(header + 13) | PSH);
      }
    } else {
      buffer.put16(header + 4, bytes);
    }
    int checksumAt = tcp ? TCP_CHECKSUM_AT : UDP_CHECKSUM_AT;
    int pseudo = Checksum.pseudo(buffer, ip, ipv6, tcp ? TCP : UDP, bytes);
    buffer.put16(header + checksumAt, pseudo);
    int type = tcp ? ipv6 ? VnetHeader.TCP6 : VnetHeader.TCP4 : VnetHeader.UDP;
    VnetHeader.segmented(
        buffer,
        at + ETHERNET - VnetHeader.BYTES,
        type,
        headerBytes - ETHERNET,
        segmentBytes,
        transport - ETHERNET,
        checksumAt);
  }
}
