package io.weft.chaos.sim.cli;

import io.weft.simulator.fleet.RunObserver;
import java.util.concurrent.TimeUnit;

/** Shows how much of a run's virtual time has passed. */
record RunProgress(Progress progress, long endMillis) implements RunObserver {

  @Override
  public boolean wantsViews() {
    return false;
  }

  @Override
  public void passed(long atNanos) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(atNanos);
    // The time to converge after the scenario ends is unknown.
    progress.at(seconds, seconds * 1_000 < endMillis ? endMillis / 1_000 : 0, Long.MAX_VALUE, "");
  }
}
