package io.weft.vxlan.driver;

import io.weft.vxlan.desired.DesiredState;

/**
 * Reconciles one kind of kernel state. It has no thread, clock or retry loop: {@link Managers}
 * calls it. Its first pass adopts what the previous agent left (INV-NET-4).
 */
public interface Manager {
  /** A stable name for logs and problems. */
  String name();

  /** Applies what has changed and repairs drift. It is idempotent (INV-NET-3). */
  ApplyReport apply(DesiredState desired, Scope scope);

  /** Whether a failure fails the plan. */
  default boolean critical() {
    return true;
  }

  /** Whether later managers would fail open without it, so that an exception ends the pass. */
  default boolean guardsOthers() {
    return critical();
  }

  /** The part of the state that later managers may apply, given this one's result. */
  default DesiredState admit(DesiredState desired, ApplyReport result) {
    return desired;
  }

  /**
   * Whether it has deferred work or depends on state that changes without a notification, and must
   * be checked each second.
   */
  default boolean needsPolling() {
    return false;
  }
}
