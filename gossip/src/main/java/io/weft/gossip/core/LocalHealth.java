package io.weft.gossip.core;

/**
 * The local health multiplier: a node whose own probes fail gives others more time before it
 * suspects them (Lifeguard, section IV-A, LHA-Probe).
 */
final class LocalHealth {
  private final int max;
  private int score;

  LocalHealth(int max) {
    this.max = max;
  }

  void worse() {
    score = Math.min(max, score + 1);
  }

  void better() {
    score = Math.max(0, score - 1);
  }

  /** The timeout multiplier; 1 when healthy. */
  int factor() {
    return 1 + score;
  }
}
