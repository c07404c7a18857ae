package io.weft.gossip.core;

/** The time and effects of the current step. */
record Step(long nowNanos, GossipEffects out) {
  static final long NANOS_PER_MILLI = 1_000_000;
  static final long NANOS_PER_SECOND = 1_000 * NANOS_PER_MILLI;

  long in(long millis) {
    return nowNanos + millis * NANOS_PER_MILLI;
  }
}
