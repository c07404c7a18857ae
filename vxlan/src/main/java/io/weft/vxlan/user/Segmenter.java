package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.IPV4_BYTES;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.TCP;
import static io.weft.vxlan.user.Packets.TCP_CHECKSUM_AT;
import static io.weft.vxlan.user.Packets.UDP;
import static io.weft.vxlan.user.Packets.UDP_BYTES;
import static io.weft.vxlan.user.Packets.UDP_CHECKSUM_AT;
import static io.weft.vxlan.user.Packets.VXLAN_BYTES;

import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.ffi.NativeBuffer;

/**
 * Splits a GSO frame into packets without copying the payload. Each segment's headers overwrite the
 * tail of the previous one, which has already been encrypted into the batch.
 */
final class Segmenter {
  /** Outer UDP and VXLAN, Ethernet with two tags, IP, TCP with all its options. */
  private static final int MAX_HEADER_BYTES = 256;

  private static final int TCP_LEAST_BYTES = 20;
  private static final int FIN_PSH = 0x09;
  private static final int CWR = 0x80;

  private final SendBatch batch;
  private final NativeBuffer headers;
  private final Cut cut = new Cut();

  Segmenter(SendBatch batch) {
    this.batch = batch;
    headers = new NativeBuffer(MAX_HEADER_BYTES);
  }

  /**
   * Completes a non-GSO packet's checksum.
   * @param vnet offset of the {@link VnetHeader} that precedes the frame
   * @param end the packet's end offset
   * @return false if the header is invalid
   */
  static boolean completeChecksum(NativeBuffer buffer, int vnet, int end) {
    int start = vnet + VnetHeader.BYTES + VnetHeader.checksumStart(buffer, vnet);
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
   * @param udp offset of the outer UDP header
   * @param end the frame's end offset
   * @return false if its headers are invalid
   */
  boolean split(
      NativeBuffer buffer, int vnet, int udp, int end, TunnelTable.Path path, OutboundSa sa) {
    int type = VnetHeader.type(buffer, vnet);
    boolean tcp = type == VnetHeader.TCP4 || type == VnetHeader.TCP6;
    if (!VnetHeader.isTunnelled(buffer, vnet) || !(tcp || type == VnetHeader.UDP)) {
      return false;
    }
    int frame = vnet + VnetHeader.BYTES;
    int ip = frame + VnetHeader.innerNetwork(buffer, vnet);
    int transport = frame + VnetHeader.checksumStart(buffer, vnet);
    int size = VnetHeader.segmentSize(buffer, vnet);
    int least = tcp ? TCP_LEAST_BYTES : UDP_BYTES;
    if (ip < udp + UDP_BYTES + VXLAN_BYTES || size == 0 || Math.max(ip, transport) + least > end) {
      return false;
    }
    boolean six = buffer.u8(ip) >> 4 == 6;
    // Header lengths come from the endpoint and are untrusted.
    int ipBytes = six ? IPV6_BYTES : (buffer.u8(ip) & 0xf) * 4;
    if (ipBytes < IPV4_BYTES || transport < ip + ipBytes) {
      return false;
    }
    int payload = transport + (tcp ? (buffer.u8(transport + 12) >> 4) * 4 : UDP_BYTES);
    int headerBytes = payload - udp;
    if (headerBytes > MAX_HEADER_BYTES || payload >= end || payload < transport + least) {
      return false;
    }
    headers.put(0, buffer, udp, headerBytes);
    cut.six = six;
    cut.tcp = tcp;
    cut.ip = ip - udp;
    cut.transport = transport - udp;
    cut.headerBytes = headerBytes;
    cut(buffer, udp, end - payload, size, path, sa);
    return true;
  }

  /**
   * The current frame's layout, relative to the outer UDP header.
   */
  private static final class Cut {
    boolean six;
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

  private void cut(
      NativeBuffer buffer,
      int udp,
      int payloadBytes,
      int size,
      TunnelTable.Path path,
      OutboundSa sa) {
    int count = (payloadBytes + size - 1) / size;
    int sequence = cut.tcp ? headers.u32(cut.transport + 4) : 0;
    int flags = cut.tcp ? headers.u8(cut.transport + 13) : 0;
    int id = cut.six ? 0 : headers.u16(cut.ip + 4);
    clearWhatDiffers();
    // Sum the shared header fields once.
    int transportBytes = cut.headerBytes - cut.transport;
    long common = Checksum.pseudo(headers, cut.ip, cut.six, cut.protocol(), transportBytes);
    common += Checksum.ofHeader(headers, cut.transport, transportBytes);
    int ipSum = cut.six ? 0 : Checksum.ofHeader(headers, cut.ip, (headers.u8(cut.ip) & 0xf) * 4);
    for (int i = 0; i < count; i++) {
      int offset = i * size;
      int bytes = Math.min(size, payloadBytes - offset);
      int at = udp + offset;
      buffer.put(at, headers, 0, cut.headerBytes);
      buffer.put16(at + 4, cut.headerBytes + bytes); // outer UDP length
      network(buffer, at + cut.ip, bytes, (id + i) & 0xffff, ipSum);
      long sum = common + bytes;
      if (cut.tcp) {
        int own = flags & ~(i < count - 1 ? FIN_PSH : 0) & ~(i > 0 ? CWR : 0);
        buffer.put32(at + cut.transport + 4, sequence + offset);
        buffer.put8(at + cut.transport + 13, own);
        sum += Integer.toUnsignedLong(sequence + offset) + own;
      } else {
        buffer.put16(at + cut.transport + 4, UDP_BYTES + bytes);
        sum += UDP_BYTES + bytes;
      }
      int checksum =
          ~Checksum.fold(sum + Checksum.sum(buffer, at + cut.headerBytes, bytes)) & 0xffff;
      buffer.put16(at + cut.checksumAt(), checksum == 0 && !cut.tcp ? 0xffff : checksum);
      batch.add(path, sa, buffer, at, cut.headerBytes + bytes);
    }
  }

  private void clearWhatDiffers() {
    headers.put16(6, 0); // VXLAN sends no checksum
    if (!cut.six) {
      headers.put32(cut.ip + 2, 0); // length and identification
      headers.put16(cut.ip + 10, 0);
    }
    headers.put32(cut.transport + 4, 0); // TCP's sequence number; UDP's length and checksum
    if (cut.tcp) {
      headers.put8(cut.transport + 13, 0);
      headers.put16(cut.checksumAt(), 0);
    }
  }

  private void network(NativeBuffer buffer, int ip, int bytes, int id, int commonSum) {
    int length = cut.headerBytes - cut.ip + bytes;
    if (cut.six) {
      buffer.put16(ip + 4, length - IPV6_BYTES);
    } else {
      buffer.put32(ip + 2, length << 16 | id);
      buffer.put16(ip + 10, ~Checksum.fold((long) commonSum + length + id));
    }
  }
}
