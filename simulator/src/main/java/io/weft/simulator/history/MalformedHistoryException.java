package io.weft.simulator.history;

/** A malformed history file. The message names the line and the problem. */
public final class MalformedHistoryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MalformedHistoryException(String message) {
    super(message);
  }
}
