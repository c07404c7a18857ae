package io.weft.chaos.cli;

import io.weft.node.api.ErrorKind;
import io.weft.simulator.checker.Verdict;
import java.util.List;

/** Exit codes. */
final class Exit {
  /** Every checked invariant holds. */
  static final int HOLDS = 0;

  /** The exit code for a violated invariant. */
  static final int VIOLATED = 1;

  private Exit() {}

  /** Combines outcomes into the worst one. An empty list is unknown, not a pass. */
  static Verdict.Outcome together(List<Verdict.Outcome> outcomes) {
    if (outcomes.contains(Verdict.Outcome.INVALID)) {
      return Verdict.Outcome.INVALID;
    }
    return outcomes.isEmpty() || outcomes.contains(Verdict.Outcome.UNKNOWN)
        ? Verdict.Outcome.UNKNOWN
        : Verdict.Outcome.VALID;
  }

  static int of(List<Verdict.Outcome> outcomes) {
    return switch (together(outcomes)) {
      case VALID -> HOLDS;
      case INVALID -> VIOLATED;
      case UNKNOWN -> ErrorKind.REFUSED.exitCode();
    };
  }
}
