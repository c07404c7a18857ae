package io.weft.simulator.fleet.model;

import io.weft.overlay.agent.control.HostInput;
import io.weft.simulator.world.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** A thread that runs its tasks in order, each after the CPU time that it costs. */
final class CpuThread {
  /** Threads under one quota take turns of this length. */
  private static final long SLICE_NANOS = 3_000_000L;

  private record Task(long cpuNanos, Runnable done) {}

  private final World world;
  private final List<CpuQuota> quotas;
  private final Deque<Task> tasks = new ArrayDeque<>();
  private long progressNanos;
  private long slices;
  private long runNanos;
  private long waitNanos;

  /** Takes a live view of its host's quotas. */
  CpuThread(World world, List<CpuQuota> quotas) {
    this.world = world;
    this.quotas = quotas;
  }

  /** Without a quota or a backlog, the task takes no virtual time and runs within this call. */
  void run(long cpuNanos, Runnable done) {
    if (tasks.isEmpty() && (quotas.isEmpty() || cpuNanos == 0)) {
      done.run();
      return;
    }
    tasks.addLast(new Task(cpuNanos, done));
    if (tasks.size() == 1) {
      reschedule();
    }
  }

  int backlog() {
    return tasks.size();
  }

  /** Begins a time slice, in place of any that is waiting. */
  void reschedule() {
    long slice = ++slices;
    if (tasks.isEmpty()) {
      return;
    }
    long nowNanos = world.nowNanos();
    long dueNanos = -progressNanos;
    for (var queued = tasks.iterator(); queued.hasNext() && dueNanos < SLICE_NANOS; ) {
      dueNanos += queued.next().cpuNanos();
    }
    long nanos = Math.min(SLICE_NANOS, dueNanos);
    long endNanos = nowNanos + nanos;
    for (CpuQuota quota : quotas) {
      endNanos = Math.max(endNanos, quota.take(nowNanos, nanos));
    }
    world.at(
        endNanos,
        () -> {
          if (slice == slices) {
            waitNanos += world.nowNanos() - nowNanos - nanos;
            ran(nanos);
          }
        });
  }

  private void ran(long nanos) {
    runNanos += nanos;
    progressNanos += nanos;
    while (!tasks.isEmpty() && progressNanos >= tasks.getFirst().cpuNanos()) {
      progressNanos -= tasks.getFirst().cpuNanos();
      tasks.getFirst().done().run(); // still queued, so that what it adds goes last
      tasks.pollFirst();
    }
    reschedule();
  }

  /** The usage since the last call, with the longest delay of the caller's input queue. */
  HostInput.CpuUsage sample(long delayNanos) {
    var usage = new HostInput.CpuUsage(runNanos, waitNanos, delayNanos);
    runNanos = 0;
    waitNanos = 0;
    return usage;
  }

  /** Called when the process exits. */
  void clear() {
    tasks.clear();
    slices++;
    progressNanos = 0;
    runNanos = 0;
    waitNanos = 0;
  }
}
