package io.weft.gossip.transport;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the size and number of queued datagrams, which are not yet authenticated. Thread-safe. */
public final class DatagramBacklog {
  /** The backlog's capacity. */
  public static final int MAX_BYTES = 8 << 20;

  /** The minimum charge per datagram, which bounds their number. */
  public static final int LEAST_BYTES = 1_024;

  private final Semaphore room = new Semaphore(MAX_BYTES);
  private final AtomicLong dropped = new AtomicLong();

  /** Reserves space, or counts a drop and returns false. */
  public boolean admit(byte[] datagram) {
    boolean admitted = room.tryAcquire(weight(datagram));
    if (!admitted) {
      dropped.incrementAndGet();
    }
    return admitted;
  }

  /** Releases an admitted datagram's space. */
  public void taken(byte[] datagram) {
    room.release(weight(datagram));
  }

  /** Returns the number of datagrams not admitted. */
  public long dropped() {
    return dropped.get();
  }

  private static int weight(byte[] datagram) {
    return Math.max(LEAST_BYTES, datagram.length);
  }
}
