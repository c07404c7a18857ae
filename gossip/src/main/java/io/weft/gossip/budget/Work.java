package io.weft.gossip.budget;

/**
 * What a {@link WorkBudget} pays for. Work that completes a connection goes before work that starts
 * one, and speculative work comes last.
 */
public enum Work {
  SIGNATURE(1, 0),
  SYNC(10, 0),
  KEY_EXCHANGE(20, 0),
  HANDSHAKE(40, 25),
  /** Any probe beyond those of a healthy cluster. */
  PROBE(1, 50),
  /** A dial after repeated failures, which will probably fail before its handshake. */
  REDIAL(10, 50);

  final int tokens;

  /** The share of the budget that this kind of work must leave for more important work. */
  final int reservePercent;

  Work(int tokens, int reservePercent) {
    this.tokens = tokens;
    this.reservePercent = reservePercent;
  }
}
