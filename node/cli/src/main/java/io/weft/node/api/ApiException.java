package io.weft.node.api;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** A failed request, with a one-line message for the user. */
public final class ApiException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final ErrorKind kind;

  /** The message states the cause and the remedy. */
  public ApiException(ErrorKind kind, String message) {
    this(kind, message, null);
  }

  /** The cause is shown only in debug output. */
  public ApiException(ErrorKind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** Determines the exit code and HTTP status. */
  public ErrorKind kind() {
    return kind;
  }

  /** Returns the message for the user. */
  public String line() {
    String message = getMessage();
    return message == null ? kind.name() : message;
  }
}
