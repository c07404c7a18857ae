package io.weft.vxlan.user;

import static io.weft.linux.ffi.GsoSender.MAX_BYTES;
import static io.weft.linux.ffi.GsoSender.MAX_SEGMENTS;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.GsoSender;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.relay.SidebandMessage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches equally sized ESP packets to one peer into one system call (UDP_SEGMENT, udp(7)). Only
 * the last may be shorter.
 */
final class SendBatch {
  /**
   * The largest size to pad to. It is below any path MTU, so that padding never gets a packet
   * dropped.
   */
  private static final int MAX_PADDED_BYTES = 1_000;

  private final GsoSender sender;
  private final Consumer<SidebandMessage> agent;
  private final Drops drops;
  private final NativeBuffer packets;

  private TunnelTable.@Nullable Path path;
  private int bytes;
  private int segmentBytes;
  private int segments;

  SendBatch(int socket, boolean segmentation, Drops drops, Consumer<SidebandMessage> agent) {
    sender = new GsoSender(socket, segmentation);
    this.agent = agent;
    this.drops = drops;
    packets = new NativeBuffer(MAX_BYTES + 64);
  }

  /** Encrypts and adds a payload, flushing first if it cannot join the batch. */
  void add(TunnelTable.Path to, OutboundSa sa, NativeBuffer from, int payloadAt, int payloadBytes) {
    append(to, sa, from, payloadAt, payloadBytes, 0);
  }

  /**
   * Adds a payload, padding a slightly shorter one to the batch's size, which costs less than
   * another system call on each side. Overwrites the bytes after the payload.
   */
  @SuppressWarnings("ReferenceEquality") // compares table entries by identity
  void addPadded(
      TunnelTable.Path to, OutboundSa sa, NativeBuffer from, int payloadAt, int payloadBytes) {
    int missing = segmentBytes - Esp.sealedBytes(payloadBytes);
    boolean joins =
        to == path
            && to.link() == null
            && segments < MAX_SEGMENTS
            && segmentBytes <= MAX_PADDED_BYTES
            && missing > 0
            && missing <= Esp.MAX_EXTRA_PAD_BYTES;
    append(to, sa, from, payloadAt, payloadBytes, joins ? missing : 0);
  }

  @SuppressWarnings("ReferenceEquality") // compares table entries by identity
  private void append(
      TunnelTable.Path to,
      OutboundSa sa,
      NativeBuffer from,
      int payloadAt,
      int payloadBytes,
      int padBytes) {
    int sealed = Esp.sealedBytes(payloadBytes) + padBytes;
    if (sealed > MAX_BYTES) { // exceeds both a datagram and the buffer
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
    bytes += sa.seal(from, payloadAt, payloadBytes, padBytes, packets, bytes);
    segments++;
    if (sealed < segmentBytes) {
      flush();
    }
  }

  void flush() {
    if (segments == 0 || path == null) {
      return;
    }
    String link = path.link();
    if (link == null) {
      count(
          path,
          sender.send(
              path.where().destination(System.nanoTime()), packets, 0, bytes, segmentBytes));
    } else {
      SidebandMessage.Frames.pack(link, packets, 0, bytes, segmentBytes, agent);
      count(path, bytes);
    }
    segments = 0;
    bytes = 0;
    path = null;
  }

  private void count(TunnelTable.Path to, int sentBytes) {
    PeerCounters peer = to.counters();
    int sent = sentBytes == bytes ? segments : Math.ceilDiv(sentBytes, segmentBytes);
    PeerCounters.add(peer.txPackets, sent);
    PeerCounters.add(peer.txBytes, sentBytes);
    if (sent < segments) {
      failed(peer, segments - sent);
    }
  }

  private void failed(PeerCounters peer, int count) {
    if (sender.errno() == Errno.EMSGSIZE) {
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
          "the underlay refused a packet: " + Errno.name(sender.errno()));
    }
  }
}
