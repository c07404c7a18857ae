package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.ETHERNET_BYTES;
import static io.weft.vxlan.user.Packets.IPV4_BYTES;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.TCP;
import static io.weft.vxlan.user.Packets.TCP_CHECKSUM_AT;
import static io.weft.vxlan.user.Packets.TUNNEL_BYTES;
import static io.weft.vxlan.user.Packets.UDP;
import static io.weft.vxlan.user.Packets.UDP_BYTES;
import static io.weft.vxlan.user.Packets.UDP_CHECKSUM_AT;

import io.weft.linux.ffi.NativeBuffer;
import io.weft.vxlan.esp.OutboundSa;

/**
 * Splits a GSO frame into packets without copying the payload. Each segment's headers overwrite the
 * tail of the previous one, which has already been encrypted into the batch.
 */
final class Segmenter {
  /** Outer UDP and VXLAN, Ethernet with two tags, IP, TCP with all its options. */
  private static final int MAX_HEADER_BYTES = 256;

  private static final int MIN_TCP_BYTES = 20;
  private static final int VLAN_BYTES = 4;
  private static final int FIN_PSH = 0x09;
  private static final int CWR = 0x80;

  private final SendBatch batch;
  private final NativeBuffer headers;
  private final FrameLayout layout = new FrameLayout();

  Segmenter(SendBatch batch) {
    this.batch = batch;
    headers = new NativeBuffer(MAX_HEADER_BYTES);
  }

  /**
   * Completes a non-GSO packet's checksum.
   *
   * @param vnet offset of the {@link VnetHeader} that precedes the outer UDP header
   * @param end the packet's end offset
   * @return false if the header is invalid
   */
  static boolean completeChecksum(NativeBuffer buffer, int vnet, int end) {
    int start = vnet + VnetHeader.BYTES + TUNNEL_BYTES + VnetHeader.checksumStart(buffer, vnet);
    int field = start + VnetHeader.checksumOffset(buffer, vnet);
    if (field + 2 > end) {
      return false;
    }
    int sum = ~Checksum.sum(buffer, start, end - start) & 0xffff;
    // In UDP, zero means no checksum (RFC 768); 0xffff is equivalent.
    buffer.put16(field, sum == 0 ? 0xffff : sum);
    return true;
  }

  /**
   * Segments and encrypts a frame. The last packets may stay in the batch.
   *
   * @param vnet offset of the {@link VnetHeader} that precedes the outer UDP header
   * @param end the frame's end offset
   * @return false if its headers are invalid
   */
  boolean split(NativeBuffer buffer, int vnet, int end, TunnelTable.Path path, OutboundSa sa) {
    int type = VnetHeader.type(buffer, vnet);
    boolean tcp = type == VnetHeader.TCP4 || type == VnetHeader.TCP6;
    if (!tcp && type != VnetHeader.UDP) {
      return false;
    }
    int udp = vnet + VnetHeader.BYTES;
    int frame = udp + TUNNEL_BYTES;
    int ip = frame + ETHERNET_BYTES;
    while (ip < end && isVlanTag(buffer.u16(ip - 2))) {
      ip += VLAN_BYTES;
    }
    int transport = frame + VnetHeader.checksumStart(buffer, vnet);
    int size = VnetHeader.segmentSize(buffer, vnet);
    int least = tcp ? MIN_TCP_BYTES : UDP_BYTES;
    if (size == 0 || Math.max(ip, transport) + least > end) {
      return false;
    }
    boolean ipv6 = buffer.u8(ip) >> 4 == 6;
    // Header lengths come from the endpoint and are untrusted.
    int ipBytes = ipv6 ? IPV6_BYTES : (buffer.u8(ip) & 0xf) * 4;
    if (ipBytes < IPV4_BYTES || transport < ip + ipBytes) {
      return false;
    }
    int payload = transport + (tcp ? (buffer.u8(transport + 12) >> 4) * 4 : UDP_BYTES);
    int headerBytes = payload - udp;
    if (headerBytes > MAX_HEADER_BYTES || payload >= end || payload < transport + least) {
      return false;
    }
    headers.put(0, buffer, udp, headerBytes);
    layout.ipv6 = ipv6;
    layout.tcp = tcp;
    layout.ip = ip - udp;
    layout.transport = transport - udp;
    layout.headerBytes = headerBytes;
    segment(buffer, udp, end - payload, size, path, sa);
    return true;
  }

  private static boolean isVlanTag(int etherType) {
    return etherType == 0x8100 || etherType == 0x88a8;
  }

  /** The current frame's layout, relative to the outer UDP header. */
  private static final class FrameLayout {
    boolean ipv6;
    boolean tcp;
    int ip;
    int transport;
    int headerBytes;

    int protocol() {
      return tcp ? TCP : UDP;
    }

    int checksumAt() {
      return transport + (tcp ? TCP_CHECKSUM_AT : UDP_CHECKSUM_AT);
    }
  }

  private void segment(
      NativeBuffer buffer,
      int udp,
      int payloadBytes,
      int size,
      TunnelTable.Path path,
      OutboundSa sa) {
    int count = (payloadBytes + size - 1) / size;
    int sequence = layout.tcp ? headers.u32(layout.transport + 4) : 0;
    int flags = layout.tcp ? headers.u8(layout.transport + 13) : 0;
    int id = layout.ipv6 ? 0 : headers.u16(layout.ip + 4);
    clearVariableFields();
    // Sum the shared header fields once.
    int transportBytes = layout.headerBytes - layout.transport;
    long common =
        Checksum.pseudo(headers, layout.ip, layout.ipv6, layout.protocol(), transportBytes);
    common += Checksum.ofHeader(headers, layout.transport, transportBytes);
    int ipSum =
        layout.ipv6 ? 0 : Checksum.ofHeader(headers, layout.ip, (headers.u8(layout.ip) & 0xf) * 4);
    for (int i = 0; i < count; i++) {
      int offset = i * size;
      int bytes = Math.min(size, payloadBytes - offset);
      int at = udp + offset;
      buffer.put(at, headers, 0, layout.headerBytes);
      buffer.put16(at + 4, layout.headerBytes + bytes); // outer UDP length
      network(buffer, at + layout.ip, bytes, (id + i) & 0xffff, ipSum);
      long sum = common + bytes;
      if (layout.tcp) {
        int own = flags & ~(i < count - 1 ? FIN_PSH : 0) & ~(i > 0 ? CWR : 0);
        buffer.put32(at + layout.transport + 4, sequence + offset);
        buffer.put8(at + layout.transport + 13, own);
        sum += Integer.toUnsignedLong(sequence + offset) + own;
      } else {
        buffer.put16(at + layout.transport + 4, UDP_BYTES + bytes);
        sum += UDP_BYTES + bytes;
      }
      int checksum =
          ~Checksum.fold(sum + Checksum.sum(buffer, at + layout.headerBytes, bytes)) & 0xffff;
      buffer.put16(at + layout.checksumAt(), checksum == 0 && !layout.tcp ? 0xffff : checksum);
      batch.add(path, sa, buffer, at, layout.headerBytes + bytes);
    }
  }

  private void clearVariableFields() {
    headers.put16(6, 0); // VXLAN sends no checksum
    if (!layout.ipv6) {
      headers.put32(layout.ip + 2, 0); // length and identification
      headers.put16(layout.ip + 10, 0);
    }
    headers.put32(layout.transport + 4, 0); // TCP's sequence number; UDP's length and checksum
    if (layout.tcp) {
      headers.put8(layout.transport + 13, 0);
      headers.put16(layout.checksumAt(), 0);
    }
  }

  private void network(NativeBuffer buffer, int ip, int bytes, int id, int commonSum) {
    int length = layout.headerBytes - layout.ip + bytes;
    if (layout.ipv6) {
      buffer.put16(ip + 4, length - IPV6_BYTES);
    } else {
      buffer.put32(ip + 2, length << 16 | id);
      buffer.put16(ip + 10, ~Checksum.fold((long) commonSum + length + id));
    }
  }
}
