package io.weft.overlay.agent.control;

/**
 * A condition that needs an operator's attention for as long as it lasts.
 *
 * @param code a stable name for the kind of problem, such as {@code no-quorum}
 */
public record Problem(Severity severity, String code, String message, String remedy) {
  /** Whether something is at risk or already broken. */
  public enum Severity {
    WARN,
    FAIL
  }

  public static Problem warn(String code, String message, String remedy) {
    return new Problem(Severity.WARN, code, message, remedy);
  }

  public static Problem fail(String code, String message, String remedy) {
    return new Problem(Severity.FAIL, code, message, remedy);
  }
}
