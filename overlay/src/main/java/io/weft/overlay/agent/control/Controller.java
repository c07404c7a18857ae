package io.weft.overlay.agent.control;

import java.util.function.Consumer;

/**
 * One feature of a host's control plane. A step delivers its inputs to subscribers, then calls
 * {@link #runDue} on each controller that is due or dirty, in list order.
 */
public interface Controller {
  /** Registers for inputs, signals and peer messages. Called once, before the first step. */
  default void subscribe(Bus bus) {}

  /** Called in the first step, when time and effects are available. */
  default void start() {}

  /** Runs expired timers and deferred work. It must do nothing unless due or dirty. */
  default void runDue() {}

  /**
   * Whether there is work that needs no step of its own: changed state of another controller, or a
   * check that can wait for the next step. Must be cheap.
   */
  default boolean isDirty() {
    return false;
  }

  /** When this controller next needs a step. */
  default long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  /** Reports current problems. Called between steps, so it must have no effects. */
  default void problems(Consumer<Problem> report) {}
}
