package io.weft.chaos.nemesis;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;

/** Sleeps, and throws if interrupted. */
public final class Pause {
  private Pause() {}

  /** Sleeps for the given time. */
  public static void millis(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, "interrupted", e);
    }
  }
}
