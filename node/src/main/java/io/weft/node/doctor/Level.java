package io.weft.node.doctor;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The outcome of a check, from best to worst. */
public enum Level {
  OK,
  /** Weft works, but something needs attention. */
  WARN,
  /** Weft cannot start, or part of it does not work. */
  FAIL;

  /** The name in tables and JSON. */
  @JsonValue
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
