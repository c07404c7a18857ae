package io.weft.chaos.nemesis;

import io.weft.node.api.ApiException;

/** The cluster does not do what it must be able to do again; the message says what. */
public final class StuckException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** With a message that says what does not come about, and for how long it was waited for. */
  public StuckException(String message) {
    super(message);
  }

  /**
   * Has agents do what they owe, such as to end on SIGTERM or to start again.
   *
   * @throws StuckException when they do not: that is the cluster's failure, and not the run's
   */
  public static void unlessDone(Runnable owed) {
    try {
      owed.run();
    } catch (ApiException e) {
      throw new StuckException(e.line());
    }
  }
}
