package io.weft.simulator.history;

import io.weft.security.PublicApi;
import java.util.Locale;
import java.util.Optional;

/** The type of a history line, as in Jepsen. */
@PublicApi
public enum OperationType {
  /** The operation started. */
  INVOKE,
  /** The operation succeeded. */
  OK,
  /** The operation definitely had no effect. */
  FAIL,
  /** Its outcome is indeterminate; the process ID is never reused. */
  INFO;

  /** The spelling in a history file. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<OperationType> ofWord(String word) {
    for (OperationType type : values()) {
      if (type.word().equals(word)) {
        return Optional.of(type);
      }
    }
    return Optional.empty();
  }
}
