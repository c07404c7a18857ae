package io.weft.node.control;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the whole process does not run, from the late wake-ups of a thread that only
 * sleeps. A busy thread cannot measure this itself: to it, stolen time looks like slow work.
 */
final class StallMeter implements AutoCloseable {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final AtomicLong stalledNanos = new AtomicLong();
  private @Nullable Thread thread;

  /** Starts or stops measuring, so that an idle agent is spared the wake-ups. */
  void setRunning(boolean running) {
    if (running && thread == null) {
      thread = Thread.ofPlatform().name("weft-stalls").daemon(true).start(this::measure);
    } else if (!running && thread != null) {
      thread.interrupt();
      thread = null;
    }
  }

  /** Returns the time stalled since the last call. */
  long takeNanos() {
    return stalledNanos.getAndSet(0);
  }

  private void measure() {
    PauseFilter pauses = new PauseFilter();
    long nowNanos = System.nanoTime();
    while (!Thread.currentThread().isInterrupted()) {
      long dueNanos = nowNanos + TICK_NANOS;
      LockSupport.parkNanos(TICK_NANOS);
      nowNanos = System.nanoTime();
      stalledNanos.addAndGet(pauses.count(dueNanos, nowNanos));
    }
  }

  @Override
  public void close() {
    setRunning(false);
  }
}
