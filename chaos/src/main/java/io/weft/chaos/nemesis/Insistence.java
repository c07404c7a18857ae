package io.weft.chaos.nemesis;

import io.weft.node.api.ApiException;
import java.util.function.BooleanSupplier;

/** Tries again and again, up to a bound that a busy machine keeps as well. */
public final class Insistence {
  /** Several times what any host ever needed. */
  public static final int LIMIT_SECONDS = 60;

  private static final int POLL_MILLIS = 50;

  private Insistence() {}

  /** Asks an agent for something until it does not refuse; else as {@link #until}. */
  public static void on(String what, Runnable asking) {
    until(
        what,
        () -> {
          asking.run();
          return true;
        });
  }

  /**
   * Waits until something holds. While an agent that is asked for it does not answer, it does not.
   *
   * @param what it is, for the error
   * @throws StuckException when it does not within {@value #LIMIT_SECONDS} s
   */
  public static void until(String what, BooleanSupplier holds) {
    long beganNanos = System.nanoTime();
    String last = "";
    while (true) {
      try {
        if (holds.getAsBoolean()) {
          return;
        }
        last = "";
      } catch (ApiException e) {
        last = "; last response: " + e.getMessage();
      }
      if (System.nanoTime() - beganNanos > LIMIT_SECONDS * 1_000_000_000L) {
        throw new StuckException(
            "timed out after " + LIMIT_SECONDS + " s waiting until " + what + last);
      }
      Pause.millis(POLL_MILLIS);
    }
  }
}
