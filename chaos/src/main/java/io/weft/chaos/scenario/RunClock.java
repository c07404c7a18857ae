package io.weft.chaos.scenario;

import io.weft.chaos.nemesis.Pause;

/** Real time since the start of a scenario. */
final class RunClock {
  private final long beganNanos = System.nanoTime();

  long nanos() {
    return System.nanoTime() - beganNanos;
  }

  long millis() {
    return nanos() / 1_000_000;
  }

  void sleepUntil(long millis) {
    Pause.millis(Math.max(0, millis - millis()));
  }
}
