package io.weft.overlay.agent.control;

import java.util.function.Consumer;

/**
 * One feature of a host's control plane. A step delivers its inputs to subscribers, then calls
 * {@link #runDue} and then {@link #settle} on every controller, in list order.
 */
public interface Controller {
  /** Registers for inputs, signals and peer messages. Called once, before the first step. */
  default void subscribe(Bus bus) {}

  /** Called in the first step, when time and effects are available. */
  default void start() {}

  /** Runs expired timers and deferred work. Called in every step, so it must be cheap when idle. */
  default void runDue() {}

  /** Saves and publishes what the step changed. */
  default void settle() {}

  /** When this controller next needs a step. */
  default long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  /** Reports current problems. Called between steps, so it must have no effects. */
  default void problems(Consumer<Problem> report) {}
}
