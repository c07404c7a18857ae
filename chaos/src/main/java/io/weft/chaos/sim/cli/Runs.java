package io.weft.chaos.sim.cli;

import ch.qos.logback.classic.Level;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.Violation;
import io.weft.simulator.fleet.run.FleetRun;
import io.weft.simulator.scenario.Scenario;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a scenario, and reports an aborted run as a separate kind of violation. */
public final class Runs {
  /** The name reported in place of an invariant when the run itself failed. */
  static final String BROKE_OFF = "RUN";

  /** A strong reference, because a garbage-collected logger loses its level. */
  private static final Logger LOGGER = LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

  private Runs() {}

  /** Disables logging, since injected partitions cause thousands of warnings. */
  public static void quietly() {
    if (LOGGER instanceof ch.qos.logback.classic.Logger root) {
      root.setLevel(Level.OFF);
    }
  }

  public static RunResult run(Scenario scenario, long seed, RunObserver observer) {
    try {
      return FleetRun.run(scenario, seed, observer);
    } catch (RuntimeException | AssertionError e) {
      String where =
          Stream.of(e.getStackTrace())
              .filter(frame -> frame.getClassName().startsWith("io.weft."))
              .findFirst()
              .map(frame -> " at " + frame)
              .orElse("");
      return new RunResult(
          scenario.name(),
          seed,
          "",
          0,
          0,
          0,
          List.of(new Violation(BROKE_OFF, 0, "the run aborted: " + e + where)),
          new TreeMap<>(),
          new TreeMap<>(),
          List.of(),
          List.of());
    }
  }
}
