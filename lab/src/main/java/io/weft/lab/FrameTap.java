package io.weft.lab;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.netns.NetworkNamespace;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;

/** Captures all frames on all devices of a namespace, in both directions (packet(7)). */
public final class FrameTap implements AutoCloseable {
  private static final short ETH_P_ALL = 0x0003;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVBUFFORCE = 33;
  private static final int SO_RCVTIMEO = 20;
  private static final int SOL_PACKET = 263;
  private static final int PACKET_STATISTICS = 6;
  private static final int BUFFER_BYTES = 16 << 20;
  private static final int MAX_FRAME_BYTES = 1 << 17;
  private static final int POLL_MICROS = 100_000;
  private static final int LINK_ADDRESS_BYTES = 20;
  private static final int PACKET_OUTGOING = 4;
  private static final int MSG_DONTWAIT = 0x40;

  /** More frames than the buffer holds. */
  private static final int MAX_QUEUED = BUFFER_BYTES / 256;

  /** A captured frame, including its Ethernet header. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Frame(int device, boolean outgoing, byte[] bytes) {
    /** The frame's category in {@link WireView#packets}. */
    public String kind() {
      return WireCount.kind(bytes);
    }

    /** Whether the frame is ESP, raw or in UDP. */
    public boolean isEsp() {
      return kind().startsWith("esp");
    }

    /** Whether the frame is Weft's VXLAN in plaintext. */
    public boolean isVxlan() {
      return kind().equals(WireCount.VXLAN);
    }

    /** Whether the frame contains this byte sequence. */
    public boolean contains(byte[] run) {
      for (int at = 0; at + run.length <= bytes.length; at++) {
        int same = 0;
        while (same < run.length && bytes[at + same] == run[same]) {
          same++;
        }
        if (same == run.length) {
          return true;
        }
      }
      return false;
    }
  }

  private final Arena arena = Arena.ofShared();
  private final int fd;
  private final Consumer<Frame> sink;
  private final Thread thread;
  private volatile boolean closed;
  private long missed;

  /** Starts capturing; {@code sink} runs on the capture thread. */
  public FrameTap(NetworkNamespace namespace, Consumer<Frame> sink) {
    this.sink = sink;
    int networkOrder = Short.reverseBytes(ETH_P_ALL) & 0xffff;
    fd =
        namespace.call(() ->
            Sockets.socket(
                Sockets.AF_PACKET, Sockets.SOCK_RAW | Sockets.SOCK_CLOEXEC, networkOrder));
    MemorySegment size = arena.allocate(JAVA_INT);
    size.set(JAVA_INT, 0, BUFFER_BYTES);
    // A user namespace cannot exceed rmem_max.
    int _ = Sockets.trySetsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, size);
    MemorySegment timeout = arena.allocate(16, 8);
    timeout.set(JAVA_LONG, 8, POLL_MICROS);
    Sockets.setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, timeout);
    thread = Thread.ofPlatform().name("weft-frame-tap").daemon(true).start(this::capture);
  }

  private void capture() {
    MemorySegment buffer = arena.allocate(MAX_FRAME_BYTES, 8);
    MemorySegment address = arena.allocate(LINK_ADDRESS_BYTES, 8);
    MemorySegment length = arena.allocate(JAVA_INT);
    // Drain the frames that arrived before the close.
    int left = MAX_QUEUED;
    while (left > 0) {
      boolean ending = closed;
      length.set(JAVA_INT, 0, LINK_ADDRESS_BYTES);
      long read =
          Sockets.tryRecvfrom(
              fd, buffer, MAX_FRAME_BYTES, ending ? MSG_DONTWAIT : 0, address, length);
      if (ending) {
        left = read > 0 ? left - 1 : 0;
      }
      if (read > 0) {
        byte[] bytes = buffer.asSlice(0, read).toArray(JAVA_BYTE);
        boolean outgoing = address.get(JAVA_BYTE, 10) == PACKET_OUTGOING;
        sink.accept(new Frame(address.get(JAVA_INT, 4), outgoing, bytes));
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    MemorySegment packetsAndDrops = arena.allocate(JAVA_INT, 2); // struct tpacket_stats
    Sockets.getsockopt(fd, SOL_PACKET, PACKET_STATISTICS, packetsAndDrops);
    missed = Integer.toUnsignedLong(packetsAndDrops.getAtIndex(JAVA_INT, 1));
    Descriptors.close(fd);
    arena.close();
  }

  /** The frames that the kernel dropped; valid after {@link #close}. */
  public long missed() {
    return missed;
  }
}
