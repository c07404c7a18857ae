package io.weft.vxlan.user;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A queue's inbox for packets that other queues received. The kernel steers by source address
 * ({@link Steering}), so a roamed peer's packets can reach a queue without its keys.
 */
final class QueueInbox implements AutoCloseable {
  /** The size of a socket buffer. Bounded, since anyone who has seen an SPI can fill it. */
  private static final int CAPACITY_BYTES = 4 << 20;

  /** A generous per-packet overhead. */
  private static final int OVERHEAD_BYTES = 256;

  /** An ESP packet, and the {@code struct sockaddr} that it came from. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Packet(byte[] source, byte[] packet) {}

  private final Queue<Packet> waiting = new ConcurrentLinkedQueue<>();
  private final Semaphore room = new Semaphore(CAPACITY_BYTES);
  private final int wakeFd =
      Descriptors.eventfd(0, Descriptors.EFD_NONBLOCK | Descriptors.EFD_CLOEXEC);
  private final MemorySegment one = Arena.ofAuto().allocateFrom(JAVA_LONG, 1L);
  private final MemorySegment counter = Arena.ofAuto().allocate(JAVA_LONG);
  private volatile TunnelTable table = TunnelTable.empty();

  /** Returns the inbox of the queue that holds this SPI, or null. */
  static @Nullable QueueInbox ofOwner(List<QueueInbox> all, int spi) {
    for (int i = 0; i < all.size(); i++) { // no iterator, so a flood allocates nothing
      if (all.get(i).table.inbound().get(spi) != null) {
        return all.get(i);
      }
    }
    return null;
  }

  /** Sets the queue's table, which is used only for SPI lookups. */
  void publish(TunnelTable next) {
    table = next;
  }

  /** An eventfd that wakes the queue. */
  int wakeFd() {
    return wakeFd;
  }

  /** Wakes the queue's thread. Thread-safe. */
  void wake() {
    long _ = Descriptors.tryWrite(wakeFd, one, Long.BYTES);
  }

  /** Queues a packet, or returns false if the inbox is full. Thread-safe. */
  boolean offer(MemorySegment source, NativeBuffer in, int at, int length) {
    if (!room.tryAcquire(length + OVERHEAD_BYTES)) {
      return false;
    }
    waiting.add(new Packet(source.toArray(JAVA_BYTE), in.toArray(at, length)));
    wake();
    return true;
  }

  /** Drains the inbox in order, and resets the eventfd. */
  List<Packet> take() {
    long _ = Descriptors.tryRead(wakeFd, counter, Long.BYTES);
    List<Packet> all = new ArrayList<>();
    int bytes = 0;
    for (Packet next = waiting.poll(); next != null; next = waiting.poll()) {
      all.add(next);
      bytes += next.packet().length + OVERHEAD_BYTES;
    }
    room.release(bytes); // released last, so that a flood cannot prolong the loop
    return all;
  }

  /** Call after all queues have stopped. */
  @Override
  public void close() {
    Descriptors.close(wakeFd);
  }
}
