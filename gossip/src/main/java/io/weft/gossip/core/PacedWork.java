package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Rate-limits per-peer tasks. After a burst, tasks queue, one per peer, and run in random order.
 */
final class PacedWork {
  private record Piece(NodeId peer, Predicate<Turn> work) {}

  private final int atOnce;
  private final long eachNanos;
  private final RandomGenerator random;
  private final IdTable<Piece> waiting = new IdTable<>();

  /**
   * The earliest time for the next task.
   */
  private long freeNanos = Long.MIN_VALUE;

  PacedWork(int atOnce, long eachNanos, RandomGenerator random) {
    this.atOnce = atOnce;
    this.eachNanos = eachNanos;
    this.random = random;
  }

  /**
   * Takes a token if one is available and no task is queued.
   */
  boolean admits(Turn turn) {
    return waiting.isEmpty() && take(turn);
  }

  /**
   * Replaces the peer's queued task. The task returns whether it did any work.
   */
  void later(NodeId peer, Predicate<Turn> work) {
    waiting.put(peer, new Piece(peer, work));
  }

  /**
   * {@link Long#MAX_VALUE} if the queue is empty.
   */
  long nextDeadlineNanos() {
    return waiting.isEmpty() ? Long.MAX_VALUE : freeNanos;
  }

  void runDue(Turn turn) {
    while (!waiting.isEmpty() && freeNanos <= turn.nowNanos()) {
      Piece next = waiting.values().get(random.nextInt(waiting.size()));
      waiting.remove(next.peer());
      if (next.work().test(turn)) {
        take(turn);
      }
    }
  }

  private boolean take(Turn turn) {
    if (freeNanos > turn.nowNanos()) {
      return false;
    }
    freeNanos = Math.max(freeNanos, turn.nowNanos() - (atOnce - 1) * eachNanos) + eachNanos;
    return true;
  }
}
