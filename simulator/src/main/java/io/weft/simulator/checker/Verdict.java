package io.weft.simulator.checker;

import java.util.List;

/**
 * A checker's result.
 *
 * @param checker the checker's name
 * @param violations in time order; empty unless {@link Outcome#INVALID}
 * @param gaps what could not be checked for lack of observations; empty if {@link Outcome#VALID}
 * @param judged the number of observations checked, which exposes a vacuous pass
 */
public record Verdict(
    String checker, Outcome outcome, List<Violation> violations, List<String> gaps, long judged) {

  public enum Outcome {
    /** Everything was checked and holds. */
    VALID,
    /** At least one invariant is broken. */
    INVALID,
    /** Nothing is broken, but something was never observed. */
    UNKNOWN
  }

  /**
   * A violated invariant.
   *
   * @param invariant its number in ARCHITECTURE.md, such as INV-MEM-2
   * @param timeNanos on the history's clock
   */
  public record Violation(String invariant, long timeNanos, String detail) {}

  /** Invalid with any violation, unknown with gaps or no observations, and otherwise valid. */
  public static Verdict of(
      String checker, List<Violation> violations, List<String> gaps, long judged) {
    Outcome outcome =
        !violations.isEmpty()
            ? Outcome.INVALID
            : gaps.isEmpty() && judged > 0 ? Outcome.VALID : Outcome.UNKNOWN;
    return new Verdict(checker, outcome, List.copyOf(violations), List.copyOf(gaps), judged);
  }
}
