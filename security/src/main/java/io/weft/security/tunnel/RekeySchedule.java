package io.weft.security.tunnel;

/**
 * Schedules the next rekey with one peer.
 *
 * <p>Back-to-back rotations could starve gossip and the registry of CPU. A request that waited for
 * an exchange is therefore delayed by a multiple of that wait, and coalesces with later ones
 * (design/keys.md).
 */
final class RekeySchedule {
  private static final long NEVER = Long.MAX_VALUE;
  private static final int COOLDOWN_FACTOR = 4;
  private static final long MAX_COOLDOWN_NANOS = 20_000_000_000L;

  private long dueNanos = NEVER;
  private long requestedNanos = NEVER;
  private boolean urgent;
  private boolean coolingDown;

  /** When the next rekey is due; {@link Long#MAX_VALUE} while one is in progress. */
  long dueNanos() {
    return dueNanos;
  }

  /** Whether a rotation is being delayed. */
  boolean isCoolingDown() {
    return coolingDown;
  }

  /** Requests another exchange immediately after the current one. */
  void requestUrgent() {
    urgent = true;
  }

  /** Requests another exchange after the current one and a cooldown. */
  void requestRoutine(long nowNanos) {
    requestedNanos = Math.min(requestedNanos, nowNanos);
  }

  /** An exchange has started, or will when the link is up. */
  void started() {
    dueNanos = NEVER;
    coolingDown = false;
  }

  void completed(long nowNanos, long expiryNanos) {
    coolingDown = !urgent && requestedNanos != NEVER;
    dueNanos = urgent ? nowNanos : expiryNanos;
    if (coolingDown) {
      long cooldownNanos =
          Math.min(COOLDOWN_FACTOR * (nowNanos - requestedNanos), MAX_COOLDOWN_NANOS);
      dueNanos = Math.min(expiryNanos, nowNanos + cooldownNanos);
    }
    clearRequests();
  }

  /** Called when the next exchange will satisfy all pending requests. */
  void clearRequests() {
    urgent = false;
    requestedNanos = NEVER;
  }
}
