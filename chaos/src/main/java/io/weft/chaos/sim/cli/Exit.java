package io.weft.chaos.sim.cli;

/** Exit codes. */
final class Exit {
  /** Every checked invariant holds. */
  static final int HOLDS = 0;

  /** An invariant was violated, or a run was nondeterministic. */
  static final int VIOLATED = 1;

  /** The scenario or the command line is wrong. */
  static final int USAGE = 2;

  private Exit() {}
}
