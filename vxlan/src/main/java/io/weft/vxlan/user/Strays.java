package io.weft.vxlan.user;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.weft.vxlan.ffi.Descriptors;
import io.weft.vxlan.ffi.NativeBuffer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The packets that other queues have received for one. The kernel sorts by the source's address
 * ({@link Steering}), so those of a peer that has roamed may come to a queue that has not its keys.
 * They are copied and handed over; no others pass here.
 */
final class Strays implements AutoCloseable {
  /** As much as a socket's buffer; anybody who has seen an SPI can fill it, so no more. */
  private static final int ROOM_BYTES = 4 << 20;

  /** What a packet takes beside its bytes, generously. */
  private static final int OVERHEAD_BYTES = 256;

  /** An ESP packet, and the {@code struct sockaddr} that it came from. */
  @SuppressWarnings("ArrayRecordComponent") // in passing: never compared
  record Stray(byte[] source, byte[] packet) {}

  private final Queue<Stray> waiting = new ConcurrentLinkedQueue<>();
  private final Semaphore room = new Semaphore(ROOM_BYTES);
  private final int bell =
      Descriptors.eventfd(0, Descriptors.EFD_NONBLOCK | Descriptors.EFD_CLOEXEC);
  private final MemorySegment one = Arena.ofAuto().allocateFrom(JAVA_LONG, 1L);
  private final MemorySegment rung = Arena.ofAuto().allocate(JAVA_LONG);
  private volatile TunnelTable table = TunnelTable.empty();

  /** Of these, the one whose queue has keys for the SPI. */
  static @Nullable Strays ofOwner(List<Strays> all, int spi) {
    for (int i = 0; i < all.size(); i++) { // without an iterator: a flood must make no garbage
      if (all.get(i).table.inbound().get(spi) != null) {
        return all.get(i);
      }
    }
    return null;
  }

  /** The table of this one's queue, of which only the SPIs are looked at. */
  void publish(TunnelTable next) {
    table = next;
  }

  /** Readable when the queue is to wake up (eventfd(2)). */
  int bell() {
    return bell;
  }

  /** For any thread. */
  void ring() {
    long _ = Descriptors.tryWrite(bell, one, Long.BYTES);
  }

  /** For any thread; false when there is no room. */
  boolean offer(MemorySegment source, NativeBuffer in, int at, int length) {
    if (!room.tryAcquire(length + OVERHEAD_BYTES)) {
      return false;
    }
    waiting.add(new Stray(source.toArray(JAVA_BYTE), in.toArray(at, length)));
    ring();
    return true;
  }

  /** All that wait, in their order; the bell is silent until more come. */
  List<Stray> take() {
    long _ = Descriptors.tryRead(bell, rung, Long.BYTES);
    List<Stray> all = new ArrayList<>();
    int bytes = 0;
    for (Stray next = waiting.poll(); next != null; next = waiting.poll()) {
      all.add(next);
      bytes += next.packet().length + OVERHEAD_BYTES;
    }
    room.release(bytes); // only now, so that a flood cannot keep this going
    return all;
  }

  /** Once no queue runs any more. */
  @Override
  public void close() {
    Descriptors.close(bell);
  }
}
