package io.weft.chaos.cli;

import io.weft.node.api.ErrorKind;
import io.weft.simulator.checker.Verdict;
import java.util.List;

/** Exit codes. */
final class Exit {
  /** All that was judged holds. */
  static final int HOLDS = 0;

  /** Something does not. */
  static final int VIOLATED = 1;

  private Exit() {}

  /** What could not be judged is no pass, and neither is nothing at all. */
  static int of(List<Verdict.Outcome> outcomes) {
    if (outcomes.contains(Verdict.Outcome.INVALID)) {
      return VIOLATED;
    }
    return outcomes.isEmpty() || outcomes.contains(Verdict.Outcome.UNKNOWN)
        ? ErrorKind.REFUSED.exitCode()
        : HOLDS;
  }
}
