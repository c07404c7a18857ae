package io.weft.overlay.labels;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The value types that Traefik can decode for an option. */
public enum TraefikType {
  TEXT("text without control characters or emoji"),
  LIST("a list with commas, without control characters or emoji"),
  NUMBER("a whole number"),
  DURATION("a duration such as 10s"),
  FLAG("true or false"),
  /** Turns on a section with its defaults. Any value but "true" or none turns all of it off. */
  SECTION("true or false");

  /**
   * The text that Traefik decodes unchanged. Traefik reads the JSON as YAML, which has no surrogate
   * escapes, and splits lists at U+2551.
   */
  private static final Pattern DECODABLE =
      Pattern.compile(
          "[\\t\\n\\r -~\\xa0-\\x{d7ff}\\x{e000}-\\x{fffd}&&[^\\x{2028}\\x{2029}\\x{2551}\\x{feff}]]*");

  private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]{1,19}");
  private static final Pattern TERM =
      Pattern.compile("([0-9]{1,19}(?:\\.[0-9]{0,19})?|\\.[0-9]{1,19})([nuµμm]?s|m|h)");
  private static final Pattern TERMS = Pattern.compile("[+-]?(?:" + TERM + "){1,8}");

  private final String expected;

  TraefikType(String expected) {
    this.expected = expected;
  }

  static boolean flag(String label, String text) {
    return FLAG.parse(label, text).equals(true);
  }

  /** The value for the JSON document. */
  Object parse(String label, String text) {
    try {
      require(DECODABLE.matcher(text).matches());
      return switch (this) {
        case TEXT -> text;
        case LIST ->
            text.isEmpty() ? List.of() : Stream.of(text.split(",", -1)).map(String::strip).toList();
        case NUMBER -> {
          require(INTEGER.matcher(text).matches());
          yield Long.valueOf(text);
        }
        case DURATION -> {
          var _ = nanos(text);
          yield text;
        }
        case FLAG -> {
          require(text.matches("(?i)1|t|true|0|f|false"));
          yield text.matches("(?i)1|t|true");
        }
        case SECTION -> text.matches("(?i)true|") ? Map.of() : false;
      };
    } catch (IllegalArgumentException | ArithmeticException _) {
      throw new IllegalArgumentException(label + " must be " + expected); // the value may be secret
    }
  }

  /** Normalizes a parsed value, so that equivalent ones such as 1m and 60s are equal. */
  Object meaning(Object value) {
    return this == DURATION ? nanos(value.toString()) : value;
  }

  private static long nanos(String text) {
    String duration = INTEGER.matcher(text).matches() ? text + "s" : text;
    require(TERMS.matcher(duration).matches());
    long nanos =
        TERM.matcher(duration)
            .results()
            .map(term ->
                new BigDecimal(term.group(1))
                    .multiply(BigDecimal.valueOf(unitNanos(term.group(2)))))
            .reduce(BigDecimal.ZERO, BigDecimal::add)
            .toBigInteger()
            .longValueExact();
    return text.startsWith("-") ? -nanos : nanos;
  }

  private static long unitNanos(String unit) {
    return switch (unit) {
      case "h" -> 3_600_000_000_000L;
      case "m" -> 60_000_000_000L;
      case "s" -> 1_000_000_000L;
      case "ms" -> 1_000_000L;
      case "ns" -> 1L;
      default -> 1_000L;
    };
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException();
    }
  }
}
