package io.weft.security.tunnel;

/**
 * When the keys with one peer are to be replaced next.
 *
 * <p>Rotations that are asked for faster than they are done would follow each other without a
 * pause, and on a host that is short of processor time leave none for gossip and the registry. So
 * one that has had to wait for an exchange waits several times as long again, and serves all who
 * ask meanwhile (docs/internals/keys.md).
 */
final class Renewal {
  private static final long NEVER = Long.MAX_VALUE;
  private static final int REST_FACTOR = 4;
  private static final long LONGEST_REST_NANOS = 20_000_000_000L;

  private long dueNanos = NEVER;
  private long askedNanos = NEVER;
  private boolean needed;
  private boolean resting;

  /** {@link Long#MAX_VALUE} while an exchange is under way for it. */
  long dueNanos() {
    return dueNanos;
  }

  /** Whether a rotation waits for its time. */
  boolean isResting() {
    return resting;
  }

  /** Another exchange must follow at once on the one that is under way. */
  void neededAgain() {
    needed = true;
  }

  /** Another exchange is to follow the one that is under way, without haste. */
  void askedAgain(long nowNanos) {
    askedNanos = Math.min(askedNanos, nowNanos);
  }

  /** An exchange is under way, or will be with the next link. */
  void begun() {
    dueNanos = NEVER;
    resting = false;
  }

  /** An exchange is complete; its keys are old at that time. */
  void completed(long nowNanos, long oldAtNanos) {
    resting = !needed && askedNanos != NEVER;
    dueNanos = needed ? nowNanos : oldAtNanos;
    if (resting) {
      long restNanos = Math.min(REST_FACTOR * (nowNanos - askedNanos), LONGEST_REST_NANOS);
      dueNanos = Math.min(oldAtNanos, nowNanos + restNanos);
    }
    forgetWishes();
  }

  /** The next exchange begins after all that was asked so far. */
  void forgetWishes() {
    needed = false;
    askedNanos = NEVER;
  }
}
