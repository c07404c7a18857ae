package io.weft.overlay.config;

import io.weft.overlay.config.ValueType.Read;
import io.weft.overlay.input.Durations;
import java.util.List;
import java.util.Optional;

/** Parses scalar values. */
final class Scalars {
  private Scalars() {}

  static String one(List<String> items) {
    return String.join(",", items);
  }

  /** Checks the range of a parsed number; gives an Integer. */
  static Read number(String text, Optional<Long> parsed, int min, int max) {
    if (parsed.isEmpty()) {
      return new Read.Bad("'" + text + "' is not allowed");
    }
    long value = parsed.get();
    return value >= min && value <= max
        ? new Read.Good((int) value)
        : new Read.Bad(text + " is out of range");
  }

  /** Parses a duration; gives a Long, in milliseconds. */
  static Read duration(String text, long min, long max) {
    Optional<Long> parsed = Durations.millis(text);
    if (parsed.isEmpty()) {
      return new Read.Bad(
          "'" + text + (text.matches("[0-9.]+") ? "' has no unit" : "' is not allowed"));
    }
    long value = parsed.get();
    return value >= min && value <= max
        ? new Read.Good(value)
        : new Read.Bad(text + " is out of range");
  }
}
