package io.weft.simulator.application;

import java.security.CodeSource;
import java.util.LinkedHashSet;
import java.util.Set;

/** Reports code that runs, but outside the seed's control. */
public final class Warnings {
  static final String TASK_BLOCKS =
      "this call blocks the thread that all hosts share, so no virtual time passes: use a callback, a handler or a virtual thread";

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
    if (stepper.hostThreads().unwinding()) {
      return; // the run is over, and its threads no longer have a host
    }
    if (strict) {
      throw stepper.abort(message);
    }
    String location = Failure.location(stepper.caller());
    String own = ownLocation();
    String warning =
        location.strip()
            + (own.isEmpty() || own.equals(location) ? "" : ", called" + own)
            + ": "
            + message;
    if (printed.add(warning)) {
      print(warning + ". Simulation.strict() makes this a failure");
    }
  }

  /** The innermost line that is not in a jar, so that a library's call leads to the project. */
  private static String ownLocation() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(
            frames ->
                frames
                    .takeWhile(frame -> frame.getDeclaringClass() != Stepper.class)
                    .filter(frame -> Failure.isUserCode(frame.getClassName()))
                    .filter(frame -> !inJar(frame.getDeclaringClass()))
                    .findFirst())
        .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
        .orElse("");
  }

  private static boolean inJar(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    return source == null || String.valueOf(source.getLocation()).endsWith(".jar");
  }

  static void print(String warning) {
    System.err.println("WARNING: Weft simulation " + warning);
  }
}
