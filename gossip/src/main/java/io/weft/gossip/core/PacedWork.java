package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Work for peers at a bounded rate: some at once, the rest in random order, one piece a peer. */
final class PacedWork {
  private record Piece(NodeId peer, Predicate<Turn> work) {}

  private final int atOnce;
  private final long eachNanos;
  private final RandomGenerator random;
  private final IdTable<Piece> waiting = new IdTable<>();

  /** From when on the next may be done. */
  private long freeNanos = Long.MIN_VALUE;

  /** So many may be done together after a time without any, and then one in each such time. */
  PacedWork(int atOnce, long eachNanos, RandomGenerator random) {
    this.atOnce = atOnce;
    this.eachNanos = eachNanos;
    this.random = random;
  }

  /** Whether one more may be done right now; then it counts as done. */
  boolean admits(Turn turn) {
    return waiting.isEmpty() && take(turn);
  }

  /**
   * To be done in its turn, in place of what waits for this peer; it says whether it was still
   * needed.
   */
  void later(NodeId peer, Predicate<Turn> work) {
    waiting.put(peer, new Piece(peer, work));
  }

  /** {@link Long#MAX_VALUE} while nothing waits. */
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
