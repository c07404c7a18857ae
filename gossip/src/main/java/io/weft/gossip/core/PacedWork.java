package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Rate-limits per-peer tasks. After a burst, tasks queue, one per peer, and run in random order.
 */
final class PacedWork {
  private record Task(NodeId peer, Predicate<Step> work) {}

  private final int burst;
  private final long intervalNanos;
  private final RandomGenerator random;
  private final IdTable<Task> waiting = new IdTable<>();

  /** The earliest time for the next task. */
  private long freeNanos = Long.MIN_VALUE;

  PacedWork(int burst, long intervalNanos, RandomGenerator random) {
    this.burst = burst;
    this.intervalNanos = intervalNanos;
    this.random = random;
  }

  /** Takes a token if one is available and no task is queued. */
  boolean tryAcquire(Step step) {
    return waiting.isEmpty() && takeToken(step);
  }

  /** Replaces the peer's queued task. The task returns whether it did any work. */
  void enqueue(NodeId peer, Predicate<Step> work) {
    waiting.put(peer, new Task(peer, work));
  }

  /** {@link Long#MAX_VALUE} if the queue is empty. */
  long nextDeadlineNanos() {
    return waiting.isEmpty() ? Long.MAX_VALUE : freeNanos;
  }

  void runDue(Step step) {
    while (!waiting.isEmpty() && freeNanos <= step.nowNanos()) {
      Task next = waiting.values().get(random.nextInt(waiting.size()));
      waiting.remove(next.peer());
      if (next.work().test(step)) {
        takeToken(step);
      }
    }
  }

  private boolean takeToken(Step step) {
    if (freeNanos > step.nowNanos()) {
      return false;
    }
    freeNanos = Math.max(freeNanos, step.nowNanos() - (burst - 1) * intervalNanos) + intervalNanos;
    return true;
  }
}
