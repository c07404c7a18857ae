package io.weft.vxlan.user;

import io.weft.linux.ffi.Epoll;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.GsoSender;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.relay.Forwarder;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The run-to-completion packet loop of one queue, between its TAPs and a socket. It shares only the
 * published {@link TunnelTable} and its counters, and does not allocate except for {@link
 * QueueInbox}.
 *
 * <p>Batching makes it fast. Outbound, a TAP port delivers GSO frames of up to 64 KiB, {@link
 * Segmenter} splits them without copying the payload, and {@link SendBatch} encrypts the segments
 * and sends them with UDP_SEGMENT. Inbound, {@link Receiver} reads with UDP_GRO, and {@link
 * Coalescer} decrypts the packets into one TAP frame. Each packet on the wire is still standard,
 * independent ESP.
 */
final class EncryptorLoop implements AutoCloseable {
  /** Frames handled in one direction before switching to the other. */
  private static final int BURST = 16;

  /** Small frames take less time, so a turn reads up to a full batch of them. */
  private static final int BURST_BYTES = BURST * 64 * 1024;

  // Keys of epoll events. A port's key is its VNI.
  private static final int SOCKET = -1;
  private static final int WAKE = -2;
  private static final int VXLAN = -3;

  private final Epoll epoll = new Epoll();

  /** Held for each turn, so that a removed port's descriptors can be closed. */
  private final Lock turn = new ReentrantLock(true);

  private final PortTable ports = new PortTable();
  private final QueueInbox inbox;
  private final List<QueueInbox> others;
  private final NativeBuffer straySource;
  private final NativeBuffer strayPacket;
  private final Drops drops = new Drops();
  private final SendBatch batch;
  private final VxlanReader vxlanReader;
  private final PortReader portReader;
  private final TapWriter writer;
  private final Receiver receiver;
  private final Coalescer coalescer;
  private final Moderation moderation = new Moderation(System.nanoTime());
  private final Forwarder forwarder;
  private volatile TunnelTable table = TunnelTable.empty();
  private volatile boolean stopping;
  private TunnelTable lastOutbound = table;
  private long superFrameBytes;
  private int packets;
  private boolean backlog;
  private int largestGroBytes;

  /**
   * Does not take ownership of the descriptors.
   *
   * @param offloads those enabled on the socket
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
    this.inbox = inbox;
    this.others = others;
    straySource = new NativeBuffer(SocketAddresses.INET6_BYTES);
    strayPacket = new NativeBuffer(Packets.BUFFER_BYTES);
    batch = new SendBatch(socket, offloads != Offloads.NONE, drops, forwarding::toAgent);
    forwarder = forwarding.forwarder(socket);
    vxlanReader = new VxlanReader(tap, local, vxlanPort, batch, forwarding.held(), drops);
    portReader = new PortReader(vxlanPort, batch, drops);
    receiver = new Receiver(socket);
    writer = new TapWriter(tap, ports, local, drops);
    coalescer = new Coalescer(writer, vxlanPort, drops);
    epoll.add(socket, SOCKET);
    epoll.add(inbox.wakeFd(), WAKE);
    epoll.add(tap, VXLAN);
  }

  /** Starts serving a port. Thread-safe. */
  void add(TapPort port) {
    turn.lock();
    try {
      epoll.add(port.tap(), port.vni());
      ports.add(port);
    } finally {
      turn.unlock();
    }
  }

  /** Sends a last burst from the port, and stops using it. Thread-safe. */
  void remove(TapPort port) {
    turn.lock();
    try {
      fromPort(port.vni());
      batch.flush();
      epoll.remove(port.tap());
      ports.remove(port);
    } finally {
      turn.unlock();
    }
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
    Pace pace = new Pace(System.nanoTime());
    while (!stopping) {
      awaitAndForward(pace, realTime);
    }
  }

  /**
   * Waits for packets and forwards them. This is separate from the endless loop, which the JIT
   * compiler would reach much later.
   */
  private void awaitAndForward(Pace pace, boolean realTime) {
    long idleSinceNanos = System.nanoTime();
    boolean streaming = realTime && pace.isStreaming(idleSinceNanos);
    long delayNanos = streaming || backlog ? 0 : moderation.delayNanos();
    LockSupport.parkNanos(Math.max(delayNanos, realTime ? pace.pauseDue(idleSinceNanos) : 0));
    int ready = epoll.await(streaming ? 0 : -1);
    if (ready == 0) {
      LockSupport.parkNanos(Pace.PAUSE_NANOS);
    } else if (ready < 0 && ready != -Errno.EINTR) {
      throw new IllegalStateException("epoll_wait: " + Errno.name(-ready));
    }
    long nowNanos = System.nanoTime();
    pace.idled(idleSinceNanos, nowNanos);
    forward(ready);
    pace.sent(superFrameBytes, nowNanos);
    moderation.handled(packets, Math.max(largestGroBytes, superFrameBytes), nowNanos);
  }

  /** Takes one turn without waiting; returns whether anything was ready. */
  boolean turn() {
    int ready = epoll.await(0);
    forward(ready);
    return ready > 0;
  }

  /** Forwards one burst from each descriptor that is ready. */
  private void forward(int ready) {
    turn.lock();
    try {
      packets = 0;
      backlog = false;
      largestGroBytes = 0;
      superFrameBytes = 0;
      for (int event = 0; event < ready; event++) {
        switch (epoll.key(event)) {
          case SOCKET -> fromSocket();
          case VXLAN -> fromVxlan();
          case WAKE -> {
            fromOtherQueues();
            vxlanReader.releaseHeld(outboundTable());
          }
          default -> {}
        }
      }
      // A frame just written to a port often has a response already.
      int written = writer.takeLastVni();
      fromPort(written);
      for (int event = 0; event < ready; event++) {
        int key = epoll.key(event);
        if (key > 0 && key != written) {
          fromPort(key);
        }
      }
      batch.flush();
    } finally {
      turn.unlock();
    }
  }

  /** The latest table. Frames that waited for one of its keys go first, to keep their order. */
  @SuppressWarnings("ReferenceEquality") // each publication is a new table
  private TunnelTable outboundTable() {
    TunnelTable now = table;
    if (now != lastOutbound) {
      lastOutbound = now;
      vxlanReader.releaseHeld(now);
      fromVxlan(); // the ports passed it their frames without a key
    }
    return lastOutbound;
  }

  private void fromVxlan() {
    for (int taken = 0; taken < GsoSender.MAX_SEGMENTS; taken++) {
      if (!vxlanReader.read(outboundTable())) {
        return;
      }
      packets++;
    }
    backlog = true;
  }

  private void fromPort(int vni) {
    TapPort port = ports.get(vni);
    if (port == null) {
      return;
    }
    long limitBytes = superFrameBytes + BURST_BYTES;
    for (int taken = 0; taken < GsoSender.MAX_SEGMENTS && superFrameBytes < limitBytes; taken++) {
      int result = portReader.read(port, outboundTable());
      if (result == -Errno.EBADFD) { // the device was deleted
        epoll.remove(port.tap());
        ports.remove(port);
        return;
      } else if (TapDevice.isTemporary(result)) {
        return;
      } else if (result < 0) { // a frame that the virtio header cannot describe
        drops.add(DropCause.TRUNCATED);
      } else {
        superFrameBytes += result;
      }
      packets++;
    }
    backlog = true;
  }

  private void fromSocket() {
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
  }

  private void fromOtherQueues() {
    for (QueueInbox.Packet stray : inbox.take()) {
      straySource.put(0, stray.source());
      strayPacket.put(0, stray.packet()); // ciphers take native memory
      datagram(
          table,
          straySource.segment(),
          strayPacket,
          0,
          stray.packet().length,
          Ecn.NOT_ECT,
          System.nanoTime());
      forwarder.flush();
    }
    coalescer.flush();
  }

  private void incoming(TunnelTable now, int message) {
    NativeBuffer in = receiver.buffer(message);
    int length = receiver.length(message);
    int size = Math.max(1, receiver.size(message));
    int ecn = receiver.ecn(message);
    largestGroBytes = Math.max(largestGroBytes, length);
    long nowNanos = System.nanoTime();
    for (int at = 0; at < length; at += size) {
      packets++;
      datagram(now, receiver.source(message), in, at, Math.min(size, length - at), ecn, nowNanos);
    }
    forwarder.flush();
  }

  private void datagram(
      TunnelTable now,
      MemorySegment source,
      NativeBuffer in,
      int at,
      int length,
      int ecn,
      long nowNanos) {
    int spi = length < Esp.MIN_BYTES ? 0 : in.u32(at);
    TunnelTable.Entrance entrance = now.inbound().get(spi);
    if (entrance != null) {
      long highest = entrance.sa().highest();
      coalescer.take(entrance, in, at, length, ecn);
      boolean newest = entrance.sa().highest() > highest && !entrance.isDraining();
      entrance.where().heard(source, newest, nowNanos);
    } else if (ecn == Ecn.CE) {
      drops.add(DropCause.CONGESTED); // the next hop or queue would not see the mark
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

  /** Call after the loop has stopped. */
  @Override
  public void close() {
    epoll.close();
  }
}
