package io.weft.chaos.nemesis;

import io.weft.node.api.ApiException;

/** The cluster failed to recover in time. */
public final class StuckException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The message names the condition and the time waited. */
  public StuckException(String message) {
    super(message);
  }

  /**
   * Runs an action that agents must complete, such as exiting on SIGTERM.
   *
   * @throws StuckException if they do not, which is a violation and not a harness error
   */
  public static void unlessDone(Runnable owed) {
    try {
      owed.run();
    } catch (ApiException e) {
      throw new StuckException(e.line());
    }
  }
}
