package io.weft.gossip.transport;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the datagrams that wait for a core, by bytes and so by number. Nobody has looked at their
 * seals yet: anybody can send them. Safe to call from any thread.
 */
public final class DatagramBacklog {
  /** The most bytes that wait. */
  public static final int MAX_BYTES = 8 << 20;

  /** A shorter one counts as so many, for the place that it takes in a queue. */
  public static final int LEAST_BYTES = 1_024;

  private final Semaphore room = new Semaphore(MAX_BYTES);
  private final AtomicLong dropped = new AtomicLong();

  /** Whether there is room for it; else it is counted, and to be dropped. */
  public boolean admit(byte[] datagram) {
    boolean admitted = room.tryAcquire(weight(datagram));
    if (!admitted) {
      dropped.incrementAndGet();
    }
    return admitted;
  }

  /** One that was admitted waits no longer. */
  public void taken(byte[] datagram) {
    room.release(weight(datagram));
  }

  /** How many found no room. */
  public long dropped() {
    return dropped.get();
  }

  private static int weight(byte[] datagram) {
    return Math.max(LEAST_BYTES, datagram.length);
  }
}
