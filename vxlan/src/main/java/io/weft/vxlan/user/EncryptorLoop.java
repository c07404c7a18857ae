package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.ETHERNET_BYTES;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV4;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV6;
import static io.weft.vxlan.user.Packets.IPV4_BYTES;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.UDP;
import static io.weft.vxlan.user.Packets.UDP_BYTES;
import static io.weft.vxlan.user.Packets.VXLAN_BYTES;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.GsoSender;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.relay.Forwarder;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The run-to-completion packet loop of one queue, between a TAP and a socket. It shares only the
 * published {@link TunnelTable} and its counters, and neither allocates nor locks except for {@link
 * QueueInbox}.
 *
 * <p>Batching makes it fast. Outbound, the TAP delivers GSO frames of up to 64 KiB, {@link
 * Segmenter} splits them without copying the payload, and {@link SendBatch} encrypts the segments
 * and sends them with UDP_SEGMENT. Inbound, {@link Receiver} reads with UDP_GRO, and {@link
 * Coalescer} decrypts the packets into one TAP frame. Each packet on the wire is still standard,
 * independent ESP. Before Linux 6.17, which added tunnel GSO, the TAP frames are just smaller.
 */
final class EncryptorLoop {
  /** Frames handled in one direction before switching to the other. */
  private static final int BURST = 16;

  /** Small frames take less time, so a turn reads up to a full batch of them. */
  private static final int BURST_BYTES = BURST * 64 * 1024;

  private static final int BUFFER_BYTES = 68 * 1024;

  /** Offset of a frame's virtio header. Headers only shrink, so little headroom is needed. */
  private static final int READ_AT = 64;

  private static final int FRAME_AT = READ_AT + VnetHeader.BYTES;

  /** {@code revents} of the second {@code struct pollfd}. */
  private static final int SOCKET_EVENTS_AT = 8 + 6;

  private static final int WAKE_EVENTS_AT = 16 + 6;

  private final int tap;
  private final int socket;
  private final QueueInbox inbox;
  private final List<QueueInbox> others;
  private final NativeBuffer straySource;
  private final NativeBuffer strayPacket;
  private final boolean ipv6;
  private final int vxlanPort;
  private final NativeBuffer out;
  private final MemorySegment outRead;
  private final NativeBuffer polled;
  private final Drops drops = new Drops();
  private final SendBatch batch;
  private final Segmenter segmenter;
  private final Receiver receiver;
  private final Coalescer coalescer;
  private final Moderation moderation = new Moderation(System.nanoTime());
  private final Forwarder forwarder;
  private final HeldFrames held;
  private volatile TunnelTable table = TunnelTable.empty();
  private volatile boolean stopping;
  private long superFrameBytes;
  private int packets;
  private boolean backlog;
  private int largestGroBytes;

  /**
   * Does not take ownership of the descriptors.
   *
   * @param offloads those enabled on the TAP and socket
   * @param inbox this queue's inbox
   * @param others the other queues' inboxes
   */
  EncryptorLoop(
      int tap,
      Offloads offloads,
      int socket,
      QueueInbox inbox,
      List<QueueInbox> others,
      UserForwarding forwarding,
      InetAddress local,
      int vxlanPort) {
    this.tap = tap;
    this.socket = socket;
    this.inbox = inbox;
    this.others = others;
    straySource = new NativeBuffer(SocketAddresses.INET6_BYTES);
    strayPacket = new NativeBuffer(BUFFER_BYTES);
    this.vxlanPort = vxlanPort;
    ipv6 = local instanceof Inet6Address;
    out = new NativeBuffer(BUFFER_BYTES);
    outRead = out.segment().asSlice(READ_AT);
    polled = new NativeBuffer(3 * 8);
    batch = new SendBatch(socket, offloads != Offloads.NONE, drops, forwarding::toAgent);
    forwarder = forwarding.forwarder(socket);
    held = forwarding.held();
    segmenter = new Segmenter(batch);
    receiver = new Receiver(socket);
    TapWriter writer = new TapWriter(tap, local, drops);
    coalescer = new Coalescer(writer, offloads == Offloads.ALL, vxlanPort, drops);
  }

  void publish(TunnelTable next) {
    table = next;
    inbox.publish(next);
  }

  void stop() {
    stopping = true;
    inbox.wake();
  }

  long drops(DropCause cause) {
    return drops.of(cause);
  }

  /**
   * Runs until stopped; throws if a descriptor fails permanently.
   *
   * @param realTime whether this thread has real-time priority, and so must pause regularly
   */
  void run(boolean realTime) {
    int[] descriptors = {tap, socket, inbox.wakeFd()};
    for (int i = 0; i < descriptors.length; i++) {
      polled.putHost32(8 * i, descriptors[i]);
      polled.putHost16(8 * i + 4, Descriptors.POLLIN);
    }
    Pace pace = new Pace(System.nanoTime());
    while (!stopping) {
      awaitAndForward(pace, realTime);
    }
  }

  /** Separate from the endless loop, which the JIT compiler would reach much later. */
  private void awaitAndForward(Pace pace, boolean realTime) {
    long idleSinceNanos = System.nanoTime();
    boolean streaming = realTime && pace.isStreaming(idleSinceNanos);
    long delayNanos = streaming || backlog ? 0 : moderation.delayNanos();
    LockSupport.parkNanos(Math.max(delayNanos, realTime ? pace.pauseDue(idleSinceNanos) : 0));
    int ready = Descriptors.tryPoll(polled.segment(), polled.size() / 8, streaming ? 0 : -1);
    if (ready == 0) {
      LockSupport.parkNanos(Pace.PAUSE_NANOS);
    } else if (ready < 0 && ready != -Errno.EINTR) {
      throw new IllegalStateException("poll: " + Errno.name(-ready));
    }
    long nowNanos = System.nanoTime();
    pace.idled(idleSinceNanos, nowNanos);
    packets = 0;
    backlog = false;
    largestGroBytes = 0;
    if (ready > 0 && polled.host16(WAKE_EVENTS_AT) != 0) {
      fromOtherQueues();
      sendHeld(table);
    }
    // Always read the TAP: a frame just written to it often has a response already.
    boolean onlyTap = ready > 0 && polled.host16(SOCKET_EVENTS_AT) == 0;
    boolean _ = onlyTap ? fromTap(table) : turn();
    pace.sent(superFrameBytes, nowNanos);
    moderation.handled(packets, Math.max(largestGroBytes, superFrameBytes), nowNanos);
  }

  /** Forwards one burst in each direction; returns whether there were packets. */
  boolean turn() {
    boolean moved = fromSocket();
    moved |= fromTap(table);
    return moved;
  }

  private boolean fromTap(TunnelTable now) {
    superFrameBytes = 0;
    int taken = 0;
    boolean drained = false;
    for (; taken < GsoSender.MAX_SEGMENTS && superFrameBytes < BURST_BYTES; taken++) {
      long read = Descriptors.tryRead(tap, outRead, BUFFER_BYTES - READ_AT - Esp.BEHIND_BYTES);
      if (read < 0) {
        if (TapDevice.isTemporary(read)) {
          drained = true;
          break;
        }
        throw new IllegalStateException(
            "the encryptor's device is gone: " + Errno.name((int) -read));
      }
      if (VnetHeader.type(out, READ_AT) != VnetHeader.NO_SEGMENTS) {
        superFrameBytes += read;
      }
      outgoing(now, READ_AT + (int) read);
    }
    batch.flush();
    packets += taken;
    backlog |= !drained;
    return taken > 0;
  }

  private void sendHeld(TunnelTable now) {
    for (byte[] frame : held.release(now)) {
      out.put(READ_AT, frame);
      outgoing(now, READ_AT + frame.length);
    }
    batch.flush();
  }

  /** One frame at FRAME_AT, its VnetHeader before it: find the UDP header, then the tunnel. */
  private void outgoing(TunnelTable now, int end) {
    int ip = FRAME_AT + ETHERNET_BYTES;
    if (end < ip + IPV4_BYTES + UDP_BYTES) {
      drops.add(DropCause.NOT_OVERLAY);
      return;
    }
    int type = out.u16(FRAME_AT + 12);
    if (type == ETHERTYPE_IPV4 && !ipv6) {
      int header = (out.u8(ip) & 0xf) * 4;
      if (out.u8(ip) >> 4 != 4 || out.u8(ip + 9) != UDP || header < IPV4_BYTES) {
        drops.add(DropCause.NOT_OVERLAY);
      } else if ((out.u16(ip + 6) & Packets.IPV4_FRAGMENT_BITS) != 0) {
        drops.add(DropCause.FRAGMENT);
      } else {
        long low = AddressTable.IPV4_LOW | Integer.toUnsignedLong(out.u32(ip + 16));
        seal(now, AddressTable.IPV4_HIGH, low, ip + header, end);
      }
    } else if (type == ETHERTYPE_IPV6 && ipv6) {
      int next = out.u8(ip + 6);
      if (end < ip + IPV6_BYTES + UDP_BYTES || next != UDP) {
        // 44 is the fragment header (RFC 8200, section 4.5).
        drops.add(next == 44 ? DropCause.FRAGMENT : DropCause.NOT_OVERLAY);
      } else {
        seal(now, out.u64(ip + 24), out.u64(ip + 32), ip + IPV6_BYTES, end);
      }
    } else {
      drops.add(DropCause.NOT_OVERLAY);
    }
  }

  private void seal(TunnelTable now, long high, long low, int udp, int end) {
    if (udp + UDP_BYTES + VXLAN_BYTES > end) {
      drops.add(DropCause.TRUNCATED);
      return;
    }
    if (out.u16(udp + 2) != vxlanPort) {
      drops.add(DropCause.NOT_OVERLAY);
      return;
    }
    TunnelTable.Path path = now.outbound().get(high, low);
    if ((path == null || path.sa() == null) && held.hold(high, low, out, READ_AT, udp, end)) {
      return;
    }
    if (path == null) {
      drops.add(DropCause.NO_TUNNEL);
      return;
    }
    OutboundSa sa = path.sa();
    if (sa == null) {
      drops.add(DropCause.NO_KEY, 1, path.counters(), "no outbound key has been negotiated yet");
      return;
    }
    boolean whole =
        VnetHeader.type(out, READ_AT) == VnetHeader.NO_SEGMENTS
            ? single(path, sa, udp, end)
            : segmenter.split(out, READ_AT, udp, end, path, sa);
    if (!whole) {
      drops.add(DropCause.TRUNCATED);
    }
  }

  private boolean single(TunnelTable.Path path, OutboundSa sa, int udp, int end) {
    int length = out.u16(udp + 4);
    if (udp + length > end || length < UDP_BYTES + VXLAN_BYTES) {
      return false;
    }
    if (VnetHeader.needsChecksum(out, READ_AT)
        && !Segmenter.completeChecksum(out, READ_AT, udp + length)) {
      return false;
    }
    batch.add(path, sa, out, udp, length);
    return true;
  }

  private boolean fromSocket() {
    int taken = 0;
    while (taken < BURST) {
      int messages = receiver.receive();
      if (messages <= 0) {
        if (messages == -Errno.EBADF) {
          throw new IllegalStateException("the encryptor's socket is gone");
        }
        // Other errors concern earlier packets (ICMP); wait for the next poll.
        break;
      }
      TunnelTable now = table; // read after receiving, since the packets may use a newer key
      for (int i = 0; i < messages; i++) {
        incoming(now, i);
      }
      taken += messages;
      if (messages < Receiver.MESSAGES) {
        break;
      }
    }
    backlog |= taken >= BURST;
    coalescer.flush();
    return taken > 0;
  }

  private void fromOtherQueues() {
    for (QueueInbox.Packet stray : inbox.take()) {
      straySource.put(0, stray.source());
      strayPacket.put(0, stray.packet()); // ciphers take native memory
      datagram(
          table, straySource.segment(), strayPacket, 0, stray.packet().length, System.nanoTime());
      forwarder.flush();
    }
    coalescer.flush();
  }

  private void incoming(TunnelTable now, int message) {
    NativeBuffer in = receiver.buffer(message);
    int length = receiver.length(message);
    int size = Math.max(1, receiver.size(message));
    largestGroBytes = Math.max(largestGroBytes, length);
    long nowNanos = System.nanoTime();
    for (int at = 0; at < length; at += size) {
      packets++;
      datagram(now, receiver.source(message), in, at, Math.min(size, length - at), nowNanos);
    }
    forwarder.flush();
  }

  private void datagram(
      TunnelTable now, MemorySegment source, NativeBuffer in, int at, int length, long nowNanos) {
    int spi = length < Esp.MIN_BYTES ? 0 : in.u32(at);
    TunnelTable.Entrance entrance = now.inbound().get(spi);
    if (entrance != null) {
      long highest = entrance.sa().highest();
      coalescer.take(entrance, in, at, length);
      boolean newest = entrance.sa().highest() > highest && !entrance.isDraining();
      entrance.where().heard(source, newest, nowNanos);
    } else if (!forwarder.offer(source, in, at, length)) {
      unclaimed(source, in, at, length);
    }
  }

  private void unclaimed(MemorySegment source, NativeBuffer in, int at, int length) {
    if (length < Esp.MIN_BYTES) {
      drops.add(length == 1 && in.u8(at) == 0xff ? DropCause.KEEPALIVE : DropCause.MALFORMED);
      return;
    }
    int spi = in.u32(at);
    QueueInbox owner = QueueInbox.ofOwner(others, spi);
    if (owner == null) {
      drops.add(spi == 0 ? DropCause.NON_ESP_MARKER : DropCause.UNKNOWN_SPI);
    } else if (!owner.offer(source, in, at, length)) {
      drops.add(DropCause.QUEUE_FULL);
    }
  }
}
