package io.weft.node.resource.registry;

import io.weft.overlay.agent.control.RegistryUpdate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Retains recent registry updates for clients that resume from an index. A client whose index has
 * expired gets a snapshot. Thread-safe.
 */
public final class RegistryWatch {
  /** The most entries that are kept. */
  static final int MAX_KEPT = 4096;

  /**
   * The limit on changes in all retained entries, since one entry may free all blocks of a large
   * network.
   */
  static final int MAX_KEPT_CHANGES = 1 << 16;

  private final Deque<RegistryUpdate> kept = new ArrayDeque<>();

  /** All updates after this index are retained. */
  private long from;

  private long last;
  private int changes;
  private Runnable listener = () -> {};

  /**
   * Registers a callback that runs on the control thread after each change, and so must not block.
   */
  public synchronized void onChange(Runnable changed) {
    listener = changed;
  }

  public synchronized void add(RegistryUpdate update) {
    if (!update.reset() && update.changes().isEmpty()) {
      return; // of tokens, voters or keys
    }
    last = update.index();
    if (update.reset()) {
      kept.clear();
      changes = 0;
      from = last;
    } else {
      kept.addLast(update);
      changes += update.changes().size();
      while (kept.size() > MAX_KEPT || (changes > MAX_KEPT_CHANGES && kept.size() > 1)) {
        RegistryUpdate dropped = kept.removeFirst();
        changes -= dropped.changes().size();
        from = dropped.index();
      }
    }
    notifyAll();
    listener.run();
  }

  /** Waits for an update after this index, up to the timeout. */
  public synchronized void await(long afterIndex, Duration atMost) throws InterruptedException {
    long end = System.nanoTime() + atMost.toNanos();
    while (last <= afterIndex) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        return;
      }
      wait(left);
    }
  }

  /**
   * All updates after an index, in order.
   *
   * @param afterIndex 0 for a client without any state
   * @return empty when they are not all kept any more
   */
  synchronized Optional<List<RegistryUpdate>> after(long afterIndex) {
    return afterIndex < from || (afterIndex == 0 && last > 0)
        ? Optional.empty()
        : Optional.of(kept.stream().filter(update -> update.index() > afterIndex).toList());
  }
}
