package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.UDP_BYTES;
import static io.weft.vxlan.user.Packets.VXLAN_BYTES;

import io.weft.linux.ffi.NativeBuffer;
import io.weft.vxlan.esp.EspVerdict;
import io.weft.vxlan.esp.InboundSa;
import io.weft.vxlan.scope.FrameFilter;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts packets and merges consecutive ones of a flow into one TAP frame, like GRO.
 *
 * <p>Each packet is decrypted so that its payload directly follows the previous one. Its headers
 * overwrite the earlier payload's tail, which is saved and restored. A packet of another flow is
 * copied to the spare buffer.
 */
final class Coalescer {
  /** Headroom for the outer headers. */
  private static final int HEADROOM = 128;

  /**
   * The size limit of a merged frame, measured from the outer UDP header. It fits any IP length
   * field.
   */
  private static final int MAX_BYTES = 65_535 - Packets.IPV6_BYTES;

  private static final int MAX_PACKETS = 64;
  private static final int MAX_HEADER_BYTES = 256;
  private static final int BUFFER_BYTES = HEADROOM + 2 * 65_536 + MAX_HEADER_BYTES;

  private final TapWriter tap;
  private final int vxlanPort;
  private final Drops drops;
  private final NativeBuffer savedTail;
  private final InnerFlow flow = new InnerFlow();
  private NativeBuffer buffer;
  private NativeBuffer spare;
  private TunnelTable.@Nullable Entrance from;
  private @Nullable TapPort port;
  private int length;
  private int packets;

  Coalescer(TapWriter tap, int vxlanPort, Drops drops) {
    this.tap = tap;
    this.vxlanPort = vxlanPort;
    this.drops = drops;
    savedTail = new NativeBuffer(MAX_HEADER_BYTES);
    buffer = new NativeBuffer(BUFFER_BYTES);
    spare = new NativeBuffer(BUFFER_BYTES);
  }

  /**
   * Decrypts an ESP packet, and delivers it no later than the next flush. {@code ecn} is the outer
   * header's.
   */
  @SuppressWarnings("ReferenceEquality") // compares table entries by identity
  void take(TunnelTable.Entrance entrance, NativeBuffer in, int at, int bytes, int ecn) {
    if (from != entrance || length + bytes > MAX_BYTES) {
      flush();
    }
    if (from == null) {
      int opened = open(entrance, in, at, bytes, ecn, HEADROOM);
      if (opened > 0) {
        begin(entrance, opened);
      }
      return;
    }
    int header = flow.headerBytes();
    int offset = HEADROOM + length - header;
    savedTail.put(0, buffer, offset, header);
    int opened = open(entrance, in, at, bytes, ecn, offset);
    boolean next = opened > 0 && flow.tryAppend(buffer, HEADROOM, offset, opened);
    if (opened > 0 && !next) {
      spare.put(HEADROOM, buffer, offset, opened);
    }
    buffer.put(offset, savedTail, 0, header);
    if (next) {
      length += opened - header;
      packets++;
      if (packets == MAX_PACKETS || flow.isLast(opened - header)) {
        flush();
      }
      return;
    }
    flush();
    if (opened > 0) {
      NativeBuffer other = buffer;
      buffer = spare;
      spare = other;
      begin(entrance, opened);
    }
  }

  private void begin(TunnelTable.Entrance entrance, int bytes) {
    port = tap.portFor(entrance, buffer, HEADROOM, bytes);
    // A header longer than the payload would be overwritten by the next one's.
    if (port != null
        && flow.begin(buffer, HEADROOM, bytes, port.udpGso())
        && flow.headerBytes() <= MAX_HEADER_BYTES
        && bytes >= 2 * flow.headerBytes()) {
      from = entrance;
      length = bytes;
      packets = 1;
    } else {
      tap.plain(entrance, port, buffer, HEADROOM, bytes);
    }
  }

  void flush() {
    TunnelTable.Entrance entrance = from;
    if (entrance == null || port == null) {
      return;
    }
    from = null;
    if (packets == 1) {
      tap.plain(entrance, port, buffer, HEADROOM, length);
    } else {
      flow.finish(buffer, HEADROOM, length);
      tap.merged(port, buffer, HEADROOM, length);
    }
    length = 0;
  }

  /** Returns the length of the decrypted UDP datagram, or 0 if the packet was dropped. */
  private int open(
      TunnelTable.Entrance entrance, NativeBuffer in, int at, int bytes, int ecn, int offset) {
    InboundSa sa = entrance.sa();
    PeerCounters peer = entrance.counters();
    EspVerdict verdict = sa.open(in, at, bytes, buffer, offset);
    switch (verdict) {
      case ACCEPTED -> {
        int payload = sa.payloadBytes();
        int datagram = payload < UDP_BYTES ? 0 : buffer.u16(offset + 4);
        // Traffic flow padding may follow the UDP datagram (RFC 4303, section 2.7).
        if (datagram >= UDP_BYTES + VXLAN_BYTES
            && datagram <= payload
            && buffer.u16(offset + 2) == vxlanPort) {
          PeerCounters.add(peer.rxPackets, 1);
          PeerCounters.add(peer.rxBytes, bytes);
          FrameFilter filter = entrance.filter();
          if (filter != null && !filter.admits(buffer, offset + UDP_BYTES, offset + datagram)) {
            drops.add(DropCause.OUT_OF_SCOPE);
            return 0;
          }
          if (!Ecn.decapsulate(ecn, buffer, offset + Packets.TUNNEL_BYTES, offset + datagram)) {
            drops.add(DropCause.CONGESTED);
            return 0;
          }
          return datagram;
        }
        drops.add(DropCause.BAD_PAYLOAD);
      }
      case DUMMY -> drops.add(DropCause.DUMMY);
      case MALFORMED -> drops.add(DropCause.MALFORMED);
      case REPLAYED -> {
        PeerCounters.add(peer.replayDrops, 1);
        drops.add(DropCause.REPLAYED, 1, peer, "a replayed packet was dropped");
      }
      case NOT_AUTHENTIC -> {
        PeerCounters.add(peer.authDrops, 1);
        drops.add(
            DropCause.NOT_AUTHENTIC, 1, peer, "a packet failed authentication and was dropped");
      }
      case BAD_PADDING, BAD_NEXT_HEADER -> drops.add(DropCause.BAD_PAYLOAD);
    }
    return 0;
  }
}
