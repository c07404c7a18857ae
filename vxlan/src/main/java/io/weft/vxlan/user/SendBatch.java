package io.weft.vxlan.user;

import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ffi.NativeBuffer;
import io.weft.vxlan.ffi.Sockets;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * ESP packets to one peer that go out by one system call, which cuts them apart by their common
 * size (UDP_SEGMENT, udp(7)); only the last one may be shorter.
 */
final class SendBatch {
  /** The kernel takes no more (UDP_MAX_SEGMENTS of Linux before 6.9). */
  static final int MAX_SEGMENTS = 64;

  /** The longest UDP payload over IPv4. */
  static final int MAX_BYTES = 65_507;

  private static final int SOL_UDP = 17;
  private static final int UDP_SEGMENT = 103;
  private static final int HEADER_BYTES = 56;
  private static final int CONTROL_BYTES = 24;
  private static final int CONTROL_LENGTH = 18;

  private final int socket;
  private final Drops drops;
  private final NativeBuffer packets;
  private final NativeBuffer header;
  private final NativeBuffer vector;
  private final NativeBuffer control;
  private boolean segmentation;
  private TunnelTable.@Nullable Path path;
  private int bytes;
  private int segmentBytes;
  private int segments;

  SendBatch(int socket, boolean segmentation, Drops drops) {
    this.segmentation = segmentation;
    this.socket = socket;
    this.drops = drops;
    packets = new NativeBuffer(MAX_BYTES + 64);
    header = new NativeBuffer(HEADER_BYTES);
    vector = new NativeBuffer(16);
    control = new NativeBuffer(CONTROL_BYTES);
    // struct msghdr: name 0, namelen 8, iov 16, iovlen 24, control 32, controllen 40.
    header.putHost64(16, vector.address());
    header.putHost64(24, 1);
    control.putHost64(0, CONTROL_LENGTH);
    control.putHost32(8, SOL_UDP);
    control.putHost32(12, UDP_SEGMENT);
  }

  /** Seals a payload and adds it; what cannot go in one batch with it is sent before. */
  @SuppressWarnings("ReferenceEquality") // the same entry of one table, not one like it
  void add(TunnelTable.Path to, OutboundSa sa, NativeBuffer from, int payloadAt, int payloadBytes) {
    int sealed = Esp.sealedBytes(payloadBytes);
    if (sealed > MAX_BYTES) { // no datagram holds it, nor is there room to seal it
      drops.add(DropCause.TOO_BIG, 1, to.counters(), "a packet was too big for ESP in UDP");
      return;
    }
    if (segments > 0
        && (to != path
            || sealed > segmentBytes
            || segments == MAX_SEGMENTS
            || bytes + sealed > MAX_BYTES)) {
      flush();
    }
    if (segments == 0) {
      path = to;
      segmentBytes = sealed;
    }
    bytes += sa.seal(from, payloadAt, payloadBytes, packets, bytes);
    segments++;
    if (sealed < segmentBytes) {
      flush();
    }
  }

  /** Sends what there is. */
  void flush() {
    if (segments == 0 || path == null) {
      return;
    }
    if (segments == 1 || !segmentation) {
      oneByOne(path);
    } else {
      long sent = send(path, 0, bytes, segmentBytes);
      if (sent == -Errno.EIO) {
        // The link computes no checksums, and without that the kernel cuts nothing apart.
        segmentation = false;
        oneByOne(path);
      } else if (sent == -Errno.EINVAL) {
        // Too big for the link, says Linux 6.1 like this: single packets tell why.
        oneByOne(path);
      } else {
        count(path, sent, segments, bytes);
      }
    }
    segments = 0;
    bytes = 0;
    path = null;
  }

  private void oneByOne(TunnelTable.Path to) {
    for (int at = 0; at < bytes; at += segmentBytes) {
      int length = Math.min(segmentBytes, bytes - at);
      count(to, send(to, at, length, 0), 1, length);
    }
  }

  /** {@code size} 0: one datagram. */
  private long send(TunnelTable.Path to, int at, int length, int size) {
    MemorySegment sockaddr = to.where().destination(System.nanoTime());
    header.putHost64(0, sockaddr.address());
    header.putHost32(8, (int) sockaddr.byteSize());
    vector.putHost64(0, packets.address(at, length));
    vector.putHost64(8, length);
    header.putHost64(32, size == 0 ? 0 : control.address());
    header.putHost64(40, size == 0 ? 0 : CONTROL_BYTES);
    control.putHost16(16, size);
    return Sockets.trySendmsg(socket, header.segment(), 0);
  }

  private void count(TunnelTable.Path to, long sent, int count, int length) {
    PeerCounters peer = to.counters();
    if (sent >= 0) {
      PeerCounters.add(peer.txPackets, count);
      PeerCounters.add(peer.txBytes, length);
    } else if (sent == -Errno.EMSGSIZE) {
      drops.add(
          DropCause.TOO_BIG,
          count,
          peer,
          "an ESP packet of " + segmentBytes + " bytes exceeds the underlay MTU");
    } else {
      drops.add(
          DropCause.SEND_FAILED,
          count,
          peer,
          "the underlay refused a packet: " + Errno.name((int) -sent));
    }
  }
}
