package io.weft.node.doctor;

import java.util.Comparator;
import java.util.List;

/**
 * The results of all checks.
 *
 * @param ok whether no check failed
 * @param level the worst level of any check
 */
public record Diagnosis(boolean ok, Level level, List<Check> checks) {
  static Diagnosis of(List<Check> checks) {
    Level worst = checks.stream().map(Check::level).max(Comparator.naturalOrder()).orElse(Level.OK);
    return new Diagnosis(worst != Level.FAIL, worst, List.copyOf(checks));
  }

  /** The checks with this outcome. */
  public List<Check> at(Level outcome) {
    return checks.stream().filter(check -> check.level() == outcome).toList();
  }
}
