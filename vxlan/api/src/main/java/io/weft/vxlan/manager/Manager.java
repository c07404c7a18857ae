package io.weft.vxlan.manager;

import io.weft.vxlan.desired.DesiredState;

/**
 * Reconciles one kind of kernel state. {@code Managers} runs the passes and retries failed ones. An
 * implementation may also queue work for later passes (see {@link #needsPolling}) or own a
 * background thread. Its first pass adopts the state that the previous agent left (INV-NET-4).
 */
public interface Manager {
  /**
   * A failure as the operator sees it.
   *
   * @param outage whether something is already broken, and not just at risk
   */
  record Degradation(boolean outage, String code, String message, String remedy) {
    public static final String RETRYING = "remove the cause; the agent keeps retrying";

    public static Degradation warn(String code, String message, String remedy) {
      return new Degradation(false, code, message, remedy);
    }

    public static Degradation fail(String code, String message) {
      return new Degradation(true, code, message, RETRYING);
    }
  }

  /** A stable name for logs and problems. */
  String name();

  /** Applies what has changed and repairs drift. It is idempotent (INV-NET-3). */
  ApplyReport apply(DesiredState desired, ReconcileDepth depth);

  /** Whether a failure fails the plan. */
  default boolean critical() {
    return true;
  }

  /**
   * Describes a failure of a manager that is not critical. Any thread may call it.
   *
   * @param cause the failure's text, shortened and escaped
   */
  default Degradation describe(ApplyFailure failure, String cause) {
    return Degradation.fail("dataplane-incomplete", cause);
  }

  /**
   * Whether later managers would fail open without this one, so that an exception ends the pass.
   */
  default boolean guardsOthers() {
    return critical();
  }

  /** The part of the state that later managers may apply, given this one's result. */
  default DesiredState admit(DesiredState desired, ApplyReport result) {
    return desired;
  }

  /**
   * Whether this manager has deferred work or depends on state that changes without a notification,
   * and must be checked each second.
   */
  default boolean needsPolling() {
    return false;
  }

  /** Polls state that changes without a notification, and returns whether a pass is needed. */
  default boolean guard() {
    return false;
  }
}
