package io.weft.overlay.input;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Durations in Go's notation, plus days: {@code 500ms}, {@code 1.5s}, {@code 1m30s}, {@code 7d}.
 */
public final class Durations {
  private static final Pattern TERM =
      Pattern.compile("\\G([0-9]*\\.?[0-9]+) ?(ms|[uµμ]s|s|m|h|d) ?");
  private static final int MAX_LENGTH = 64;

  private record Unit(String name, long millis) {}

  /** The duration units, largest first. */
  private static final List<Unit> UNITS =
      List.of(
          new Unit("d", 86_400_000),
          new Unit("h", 3_600_000),
          new Unit("m", 60_000),
          new Unit("s", 1_000),
          new Unit("ms", 1));

  private Durations() {}

  /** Milliseconds, possibly negative; empty if malformed, more precise than that, or too large. */
  public static Optional<Long> millis(String text) {
    return parse(text).flatMap(Durations::exact);
  }

  /** Like {@link #millis}, in microseconds. */
  public static Optional<Long> micros(String text) {
    return parse(text).flatMap(millis -> exact(millis.movePointRight(3)));
  }

  private static Optional<BigDecimal> parse(String text) {
    if (text.equals("0")) {
      return Optional.of(BigDecimal.ZERO);
    }
    if (text.length() > MAX_LENGTH) {
      return Optional.empty();
    }
    boolean negative = text.startsWith("-");
    String terms = text.substring(negative ? 1 : 0).toLowerCase(Locale.ROOT);
    BigDecimal sum = BigDecimal.ZERO;
    Matcher term = TERM.matcher(terms);
    while (term.find()) {
      sum = sum.add(new BigDecimal(term.group(1)).multiply(millisPer(term.group(2))));
      if (term.end() == terms.length()) {
        return Optional.of(negative ? sum.negate() : sum);
      }
    }
    return Optional.empty();
  }

  private static BigDecimal millisPer(String name) {
    for (Unit unit : UNITS) {
      if (unit.name().equals(name)) {
        return BigDecimal.valueOf(unit.millis());
      }
    }
    return new BigDecimal("0.001"); // a spelling of microseconds
  }

  private static Optional<Long> exact(BigDecimal value) {
    try {
      return Optional.of(value.longValueExact());
    } catch (ArithmeticException _) {
      return Optional.empty();
    }
  }

  /** In the largest unit that gives a whole number: 90000 is {@code 90s}. */
  public static String format(long millis) {
    if (millis == 0) {
      return "0s";
    }
    for (Unit unit : UNITS) {
      if (millis % unit.millis() == 0) {
        return millis / unit.millis() + unit.name();
      }
    }
    throw new AssertionError("duration is not a whole number of milliseconds");
  }
}
