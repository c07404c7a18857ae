package io.weft.node.resource.verify;

import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link Task}.
 *
 * @param hint the remedy if the cause is known, in which case another attempt is pointless
 */
record TaskResult(boolean ok, String detail, @Nullable String hint) {
  static TaskResult passed(String detail) {
    return new TaskResult(true, detail, null);
  }

  static TaskResult retry(String detail) {
    return new TaskResult(false, detail, null);
  }

  static TaskResult failed(String detail, String hint) {
    return new TaskResult(false, detail, hint);
  }

  static String causeOf(Throwable error) {
    boolean wrapper = error instanceof CompletionException || error instanceof ExecutionException;
    Throwable cause = wrapper ? Objects.requireNonNullElse(error.getCause(), error) : error;
    return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
  }

  boolean unexplained() {
    return !ok && hint == null;
  }

  TaskResult orHint(String fallback) {
    return unexplained() ? failed(detail, fallback) : this;
  }
}
