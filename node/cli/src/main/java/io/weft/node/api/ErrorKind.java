package io.weft.node.api;

/** A category of failure, with its exit code and HTTP status. */
public enum ErrorKind {
  /** The object does not exist, or the condition is false. */
  NOT_FOUND_OR_FALSE(1, 404),
  /** The request is invalid. */
  USAGE(2, 400),
  /** The agent could not be reached. */
  UNREACHABLE(3, 503),
  /** A privilege is missing; the message names it. */
  NOT_PERMITTED(4, 403),
  /** The request was refused or failed, as with no quorum or a bad token. */
  REFUSED(5, 409);

  private final int exitCode;
  private final int httpStatus;

  ErrorKind(int exitCode, int httpStatus) {
    this.exitCode = exitCode;
    this.httpStatus = httpStatus;
  }

  /** Returns the CLI exit code. */
  public int exitCode() {
    return exitCode;
  }

  /** Returns the HTTP status code. */
  public int httpStatus() {
    return httpStatus;
  }

  /** Parses a name; one from a newer version maps to {@link #REFUSED}. */
  public static ErrorKind named(String name) {
    for (ErrorKind kind : values()) {
      if (kind.name().equals(name)) {
        return kind;
      }
    }
    return REFUSED;
  }
}
