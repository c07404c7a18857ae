package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.IPV4_BYTES;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.NET32;
import static io.weft.vxlan.user.Packets.TCP;
import static io.weft.vxlan.user.Packets.TCP_CHECKSUM_AT;
import static io.weft.vxlan.user.Packets.UDP;
import static io.weft.vxlan.user.Packets.UDP_BYTES;
import static io.weft.vxlan.user.Packets.UDP_CHECKSUM_AT;
import static io.weft.vxlan.user.Packets.VXLAN_BYTES;
import static io.weft.vxlan.user.Packets.put16;
import static io.weft.vxlan.user.Packets.put32;
import static io.weft.vxlan.user.Packets.put8;
import static io.weft.vxlan.user.Packets.u16;
import static io.weft.vxlan.user.Packets.u8;

import io.weft.vxlan.esp.OutboundSa;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Cuts a super-frame, as the kernel hands it to a device that says it can do so, into the packets
 * that go on the wire.
 *
 * <p>The payload never moves: the headers of each segment are written over the end of the one
 * before, which has been sealed elsewhere by then.
 */
final class Segmenter {
  /** Outer UDP and VXLAN, Ethernet with two tags, IP, TCP with all its options. */
  private static final int MAX_HEADER_BYTES = 256;

  private static final int TCP_LEAST_BYTES = 20;
  private static final int FIN_PSH = 0x09;
  private static final int CWR = 0x80;

  private final SendBatch batch;
  private final MemorySegment headers;
  private final Cut cut = new Cut();

  Segmenter(Arena arena, SendBatch batch) {
    this.batch = batch;
    headers = arena.allocate(MAX_HEADER_BYTES, 8);
  }

  /**
   * Completes the checksum of a packet that is none of several.
   *
   * @param vnet where its {@link VnetHeader} is; the frame follows
   * @param end behind the packet's last byte
   * @return whether the header makes sense
   */
  static boolean completeChecksum(MemorySegment buffer, long vnet, long end) {
    long start = vnet + VnetHeader.BYTES + VnetHeader.checksumStart(buffer, vnet);
    long field = start + VnetHeader.checksumOffset(buffer, vnet);
    if (field + 2 > end) {
      return false;
    }
    int sum = ~Checksum.sum(buffer, start, (int) (end - start)) & 0xffff;
    // Zero means "none" in UDP (RFC 768); ones are the same number.
    put16(buffer, field, sum == 0 ? 0xffff : sum);
    return true;
  }

  /**
   * Cuts and seals; the last packets stay in the batch, which those of the next frame may fill.
   *
   * @param udp where the outer UDP header is
   * @param end behind the super-frame's last byte
   * @return whether its headers make sense
   */
  boolean split(
      MemorySegment buffer, long vnet, long udp, long end, TunnelTable.Path path, OutboundSa sa) {
    int type = VnetHeader.type(buffer, vnet);
    boolean tcp = type == VnetHeader.TCP4 || type == VnetHeader.TCP6;
    if (!VnetHeader.isTunnelled(buffer, vnet) || !(tcp || type == VnetHeader.UDP)) {
      return false;
    }
    long frame = vnet + VnetHeader.BYTES;
    long ip = frame + VnetHeader.innerNetwork(buffer, vnet);
    long transport = frame + VnetHeader.checksumStart(buffer, vnet);
    int size = VnetHeader.segmentSize(buffer, vnet);
    int least = tcp ? TCP_LEAST_BYTES : UDP_BYTES;
    if (ip < udp + UDP_BYTES + VXLAN_BYTES || size == 0 || Math.max(ip, transport) + least > end) {
      return false;
    }
    boolean six = u8(buffer, ip) >> 4 == 6;
    // An endpoint may write any length into its headers: none may reach into the next.
    int ipBytes = six ? IPV6_BYTES : (u8(buffer, ip) & 0xf) * 4;
    if (ipBytes < IPV4_BYTES || transport < ip + ipBytes) {
      return false;
    }
    long payload = transport + (tcp ? (u8(buffer, transport + 12) >> 4) * 4 : UDP_BYTES);
    int headerBytes = (int) (payload - udp);
    if (headerBytes > MAX_HEADER_BYTES || payload >= end || payload < transport + least) {
      return false;
    }
    MemorySegment.copy(buffer, udp, headers, 0, headerBytes);
    cut.six = six;
    cut.tcp = tcp;
    cut.ip = (int) (ip - udp);
    cut.transport = (int) (transport - udp);
    cut.headerBytes = headerBytes;
    cut(buffer, udp, (int) (end - payload), size, path, sa);
    return true;
  }

  /** The frame at hand; offsets are from the outer UDP header on. */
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
      MemorySegment buffer,
      long udp,
      int payloadBytes,
      int size,
      TunnelTable.Path path,
      OutboundSa sa) {
    int count = (payloadBytes + size - 1) / size;
    int sequence = cut.tcp ? headers.get(NET32, cut.transport + 4) : 0;
    int flags = cut.tcp ? u8(headers, cut.transport + 13) : 0;
    int id = cut.six ? 0 : u16(headers, cut.ip + 4);
    clearWhatDiffers();
    // What all segments have in common is summed once.
    int transportBytes = cut.headerBytes - cut.transport;
    long common = Checksum.pseudo(headers, cut.ip, cut.six, cut.protocol(), transportBytes);
    common += Checksum.ofHeader(headers, cut.transport, transportBytes);
    int ipSum = cut.six ? 0 : Checksum.ofHeader(headers, cut.ip, (u8(headers, cut.ip) & 0xf) * 4);
    for (int i = 0; i < count; i++) {
      int offset = i * size;
      int bytes = Math.min(size, payloadBytes - offset);
      long at = udp + offset;
      MemorySegment.copy(headers, 0, buffer, at, cut.headerBytes);
      put16(buffer, at + 4, cut.headerBytes + bytes); // outer UDP, as if it were alone
      network(buffer, at + cut.ip, bytes, (id + i) & 0xffff, ipSum);
      long sum = common + bytes;
      if (cut.tcp) {
        int own = flags & ~(i < count - 1 ? FIN_PSH : 0) & ~(i > 0 ? CWR : 0);
        put32(buffer, at + cut.transport + 4, sequence + offset);
        put8(buffer, at + cut.transport + 13, own);
        sum += Integer.toUnsignedLong(sequence + offset) + own;
      } else {
        put16(buffer, at + cut.transport + 4, UDP_BYTES + bytes);
        sum += UDP_BYTES + bytes;
      }
      int checksum =
          ~Checksum.fold(sum + Checksum.sum(buffer, at + cut.headerBytes, bytes)) & 0xffff;
      put16(buffer, at + cut.checksumAt(), checksum == 0 && !cut.tcp ? 0xffff : checksum);
      batch.add(path, sa, buffer, at, cut.headerBytes + bytes);
    }
  }

  private void clearWhatDiffers() {
    put16(headers, 6, 0); // VXLAN sends no checksum
    if (!cut.six) {
      put32(headers, cut.ip + 2, 0); // length and identification
      put16(headers, cut.ip + 10, 0);
    }
    put32(headers, cut.transport + 4, 0); // TCP's sequence number; UDP's length and checksum
    if (cut.tcp) {
      put8(headers, cut.transport + 13, 0);
      put16(headers, cut.checksumAt(), 0);
    }
  }

  private void network(MemorySegment buffer, long ip, int bytes, int id, int commonSum) {
    int length = cut.headerBytes - cut.ip + bytes;
    if (cut.six) {
      put16(buffer, ip + 4, length - IPV6_BYTES);
    } else {
      put32(buffer, ip + 2, length << 16 | id);
      put16(buffer, ip + 10, ~Checksum.fold((long) commonSum + length + id));
    }
  }
}
