package io.weft.node.cli;

/** Exit codes that have no {@link io.weft.node.api.ErrorKind}. */
final class ExitCodes {
  static final int DONE = 0;

  private ExitCodes() {}
}
