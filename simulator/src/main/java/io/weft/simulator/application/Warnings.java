package io.weft.simulator.application;

import java.util.LinkedHashSet;
import java.util.Set;

/** Reports code that runs, but outside the seed's control. */
public final class Warnings {
  private final Stepper stepper;
  private Set<String> printed = new LinkedHashSet<>();
  private boolean strict;

  Warnings(Stepper stepper) {
    this.stepper = stepper;
  }

  /** Makes each later warning fail the run. */
  public void failOnWarning() {
    strict = true;
  }

  /** Shares the printed warnings with the test's other runs, so that each appears once. */
  public void deduplicateWith(Set<String> printed) {
    this.printed = printed;
  }

  /** Warns at the caller's line, or throws in a strict run. */
  void add(String message) {
    if (strict) {
      throw stepper.abort(message);
    }
    String warning = Failure.location(stepper.caller()).strip() + ": " + message;
    if (printed.add(warning)) {
      print(warning + ". Simulation.strict() makes this a failure");
    }
  }

  static void print(String warning) {
    System.err.println("WARNING: Weft simulation " + warning);
  }
}
