package io.weft.security.tunnel;

/**
 * Schedules the next rekey with one peer.
 * <p>Back-to-back rotations could starve gossip and the registry of CPU. A request that waited for
 * an exchange is therefore delayed by a multiple of that wait, and coalesces with later ones
 * (docs/internals/keys.md).
 */
final class Renewal {
  private static final long NEVER = Long.MAX_VALUE;
  private static final int REST_FACTOR = 4;
  private static final long LONGEST_REST_NANOS = 20_000_000_000L;

  private long dueNanos = NEVER;
  private long askedNanos = NEVER;
  private boolean needed;
  private boolean resting;

  /**
   * {@link Long#MAX_VALUE} while the rekey is in progress.
   */
  long dueNanos() {
    return dueNanos;
  }

  /**
   * Whether a rotation is being delayed.
   */
  boolean isResting() {
    return resting;
  }

  /**
   * Requests another exchange immediately after the current one.
   */
  void neededAgain() {
    needed = true;
  }

  /**
   * Requests another exchange after the current one and a cooldown.
   */
  void askedAgain(long nowNanos) {
    askedNanos = Math.min(askedNanos, nowNanos);
  }

  /**
   * An exchange has started, or will when the link is up.
   */
  void begun() {
    dueNanos = NEVER;
    resting = false;
  }

  void completed(long nowNanos, long oldAtNanos) {
    resting = !needed && askedNanos != NEVER;
    dueNanos = needed ? nowNanos : oldAtNanos;
    if (resting) {
      long restNanos = Math.min(REST_FACTOR * (nowNanos - askedNanos), LONGEST_REST_NANOS);
      dueNanos = Math.min(oldAtNanos, nowNanos + restNanos);
    }
    forgetWishes();
  }

  /**
   * Called when the next exchange will satisfy all pending requests.
   */
  void forgetWishes() {
    needed = false;
    askedNanos = NEVER;
  }
}
