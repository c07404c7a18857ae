package io.weft.node.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps a long-running process's heap near its live size (design/runtime.md). Java 25's serial
 * collector ignores old garbage until the heap reaches its limit.
 */
public final class OldGeneration {
  /** The serial collector's pool name; other collectors need no help. */
  private static final String POOL = "Tenured Gen";

  /** The delay before the first poll. Short commands are over by then, and an agent has started. */
  private static final Duration INITIAL_DELAY = Duration.ofMinutes(1);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
  private static final long MIN_GROWTH_BYTES = 16L << 20;

  /**
   * The live size below which the heap is also collected periodically. The GC pause grows with the
   * live size, and must stay well below the election timeout.
   */
  private static final long SMALL_BYTES = 40L << 20;

  /**
   * The polls between collections of a small heap: five minutes, in which it accumulates little
   * garbage.
   */
  private static final int MAX_POLLS_WHILE_SMALL = 30;

  private final MemoryPoolMXBean pool;
  private long keptBytes;
  private long looksSinceCollection;

  private OldGeneration(MemoryPoolMXBean pool) {
    this.pool = pool;
    // A small heap may be mostly the garbage of the start, which must not count as live.
    long assumed = Math.max(pool.getCollectionUsage().getUsed(), SMALL_BYTES / 2);
    keptBytes = usedBytes() < 2 * SMALL_BYTES ? Math.min(usedBytes(), assumed) : usedBytes();
  }

  /** This process's old generation; empty unless it uses the serial collector. */
  static Optional<OldGeneration> ofThisProcess() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals(POOL))
        .findFirst()
        .map(OldGeneration::new);
  }

  /** Starts a daemon thread that triggers collections. */
  public static void tend() {
    Thread.ofPlatform().name("weft-heap").daemon().start(OldGeneration::pollForever);
  }

  private static void pollForever() {
    try {
      Thread.sleep(INITIAL_DELAY);
      Optional<OldGeneration> old = ofThisProcess();
      while (old.isPresent()) {
        Thread.sleep(POLL_INTERVAL);
        old.get().poll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Collects after 50% growth, so that longer pauses are rarer. A small heap is also collected
   * periodically, because only a collection unloads cold compiled code.
   */
  void poll() {
    looksSinceCollection++;
    boolean grown = usedBytes() - keptBytes > Math.max(MIN_GROWTH_BYTES, keptBytes / 2);
    boolean due = keptBytes < SMALL_BYTES && looksSinceCollection >= MAX_POLLS_WHILE_SMALL;
    if (grown || due) {
      System.gc();
      looksSinceCollection = 0;
      keptBytes = usedBytes();
    }
    keptBytes = Math.min(keptBytes, usedBytes()); // the JVM may have collected meanwhile
  }

  private long usedBytes() {
    return pool.getUsage().getUsed();
  }
}
