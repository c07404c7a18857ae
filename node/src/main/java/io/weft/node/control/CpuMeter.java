package io.weft.node.control;

import io.weft.overlay.agent.control.HostInput.CpuUsage;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Estimates how long the control thread runs and waits for a CPU. The scheduler's statistics cover
 * competing tasks and cgroup quotas. A hypervisor's throttling shows as late wake-ups while the
 * thread is idle, and in the {@link StallMeter} while it is busy.
 */
final class CpuMeter {
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final double BUSY_SHARE = 0.2;

  private final PauseFilter pauses = new PauseFilter();
  private CpuUsage previous = new CpuUsage(0, 0);
  private long sampledNanos;
  private long lateNanos;
  private long inputNanos;
  private long busyNanos;
  private long delayNanos;

  CpuMeter(long nowNanos) {
    sampledNanos = nowNanos;
  }

  void wokeLate(long dueNanos, long nowNanos) {
    lateNanos += pauses.count(dueNanos, nowNanos);
  }

  /**
   * Records how long an input was queued. This includes any delay of the thread that queued it, so
   * it is only an upper bound.
   */
  void inputWaited(long queuedNanos, long nowNanos) {
    inputNanos += pauses.count(queuedNanos, nowNanos);
  }

  /** Records an input's whole time in the queue, also behind other inputs. */
  void dequeued(long queuedNanos, long nowNanos) {
    delayNanos = Math.max(delayNanos, nowNanos - queuedNanos);
  }

  void worked(long startNanos, long nowNanos) {
    busyNanos += pauses.count(startNanos, nowNanos);
  }

  boolean isDue(long nowNanos) {
    return nowNanos - sampledNanos >= PERIOD_NANOS;
  }

  /** Whether the thread has slept too little since the last sample to rely on its wake-ups. */
  boolean isBusy(long nowNanos) {
    return busyNanos > BUSY_SHARE * (nowNanos - sampledNanos);
  }

  /**
   * Returns the usage since the last sample.
   *
   * @param totals from {@link #threadTotals}
   * @param stalledNanos how long the whole process did not run
   */
  CpuUsage sample(long nowNanos, CpuUsage totals, long stalledNanos) {
    long runNanos = busyNanos;
    long queuedNanos = 0;
    if (totals.runNanos() > 0) {
      runNanos = totals.runNanos() - previous.runNanos();
      // Linux 6.12 and later can count sleep as run-queue delay. A thread can only have waited
      // while it had work.
      queuedNanos =
          Math.min(totals.waitNanos() - previous.waitNanos(), lateNanos + inputNanos + busyNanos);
      previous = totals;
    }
    long periodNanos = nowNanos - sampledNanos;
    long availableNanos = Math.max(1, periodNanos - stalledNanos);
    // Some kernels count stolen time as run time.
    runNanos = Math.min(runNanos, availableNanos);
    // Stalls count in proportion to the thread's demand, which excludes waiting for the disk.
    double demand = Math.min((double) busyNanos / periodNanos, (double) runNanos / availableNanos);
    long waitNanos = Math.max(queuedNanos, lateNanos + (long) (demand * stalledNanos));
    CpuUsage usage = new CpuUsage(runNanos, waitNanos, delayNanos);
    sampledNanos = nowNanos;
    delayNanos = 0;
    lateNanos = 0;
    inputNanos = 0;
    busyNanos = 0;
    return usage;
  }

  /** The scheduler's statistics since the calling thread started, or zeros if it has none. */
  static CpuUsage threadTotals() {
    try (InputStream file = new FileInputStream("/proc/thread-self/schedstat")) {
      String[] fields = new String(file.readNBytes(64), StandardCharsets.US_ASCII).split(" ", -1);
      return new CpuUsage(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
    } catch (IOException _) {
      return new CpuUsage(0, 0); // a kernel without CONFIG_SCHED_INFO
    }
  }
}
