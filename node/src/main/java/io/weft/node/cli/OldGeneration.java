package io.weft.node.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the memory of a process that runs for long in proportion to what it needs
 * (docs/internals/runtime.md). Java 25's serial collector leaves old garbage alone until the heap
 * has grown to its limit, which is set for the largest registry.
 */
public final class OldGeneration {
  /** What the serial collector calls it; other collectors need no help. */
  private static final String POOL = "Tenured Gen";

  /** Short commands are over by then, and an agent has started. */
  private static final Duration FIRST_LOOK = Duration.ofMinutes(1);

  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(10);
  private static final long LEAST_GROWTH_BYTES = 16L << 20;

  /** The pause grows with what is kept, and must stay well below the usual election timeout. */
  private static final long SMALL_BYTES = 40L << 20;

  /** Five minutes: what a small one gathers meanwhile is hardly seen. */
  private static final int MOST_LOOKS_WHILE_SMALL = 30;

  private final MemoryPoolMXBean pool;
  private long keptBytes;
  private long looksSinceCollection;

  private OldGeneration(MemoryPoolMXBean pool) {
    this.pool = pool;
    this.keptBytes = usedBytes();
  }

  /** That of this process, if it has the serial collector. */
  static Optional<OldGeneration> ofThisProcess() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals(POOL))
        .findFirst()
        .map(OldGeneration::new);
  }

  /** Looks after it from a thread of its own, until the process ends. */
  public static void tend() {
    Thread.ofPlatform().name("weft-heap").daemon().start(OldGeneration::lookAgainAndAgain);
  }

  private static void lookAgainAndAgain() {
    try {
      Thread.sleep(FIRST_LOOK);
      Optional<OldGeneration> old = ofThisProcess();
      while (old.isPresent()) {
        Thread.sleep(BETWEEN_LOOKS);
        old.get().look();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Collects when it has grown by half: the longer a collection takes, the rarer it is. A small one
   * is also collected by the clock, as only then does Java drop the code that it no longer runs.
   */
  void look() {
    looksSinceCollection++;
    boolean grown = usedBytes() - keptBytes > Math.max(LEAST_GROWTH_BYTES, keptBytes / 2);
    boolean due = keptBytes < SMALL_BYTES && looksSinceCollection >= MOST_LOOKS_WHILE_SMALL;
    if (grown || due) {
      System.gc();
      looksSinceCollection = 0;
      keptBytes = usedBytes();
    }
    keptBytes = Math.min(keptBytes, usedBytes()); // the collector may have come by itself
  }

  private long usedBytes() {
    return pool.getUsage().getUsed();
  }
}
