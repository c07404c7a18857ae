package io.weft.chaos.nemesis;

import io.weft.node.api.ApiException;
import java.util.function.BooleanSupplier;

/** Retries with a deadline that is long enough for a busy machine. */
public final class Retry {
  /** The retry timeout: several times the longest wait that has been observed. */
  public static final int LIMIT_SECONDS = 60;

  private static final int POLL_MILLIS = 50;

  private Retry() {}

  /** Repeats a request until it succeeds, with the deadline of {@link #until}. */
  public static void on(String what, Runnable asking) {
    until(
        what,
        () -> {
          asking.run();
          return true;
        });
  }

  /**
   * Waits for a condition. An unresponsive agent counts as false.
   *
   * @param what describes it in the error
   * @throws StuckException after {@value #LIMIT_SECONDS} s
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
