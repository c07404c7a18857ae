package io.weft.simulator.fleet.run;

/** Real time, only for reporting. A run must not depend on it. */
final class Stopwatch {
  private final long begunNanos = System.nanoTime();

  long nanos() {
    return System.nanoTime() - begunNanos;
  }
}
