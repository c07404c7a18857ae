package io.weft.simulator.scenario;

import io.weft.linux.ip.InvalidAddressException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.input.Durations;
import io.weft.overlay.input.Literals;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The syntax of a scalar value.
 *
 * @param allowed describes the allowed values, to follow "must be"
 * @param read returns empty for invalid text
 */
record Shape<T>(String allowed, Function<String, Optional<T>> read) {
  private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,15}(\\.[0-9]{1,60})?");
  private static final Pattern BANDWIDTH = Pattern.compile("([0-9]{1,12}) ?(bit|kbit|mbit|gbit)");

  private static final long MICROS_PER_MILLI = 1_000;
  private static final long MICROS_PER_SECOND = 1_000_000;

  static final Shape<String> NAME =
      text(
          "(?![0-9]+$)[A-Za-z0-9][A-Za-z0-9._-]{0,62}",
          "1 to 63 letters, digits, '.', '_' or '-', beginning with a letter or digit, and not a number");

  static final Shape<Boolean> FLAG = new Shape<>("true or false", Literals::bool);

  static final Shape<String> LINE =
      text("[^\\x00-\\x1f]{0,1000}", "at most 1000 characters in one line");

  static final Shape<String> ADDRESS =
      new Shape<>(
          "an IPv4 address, such as 10.0.0.44",
          t -> t.contains(":") || !isAddress(t) ? Optional.empty() : Optional.of(t));

  static final Shape<String> SUBNET =
      new Shape<>(
          "an IPv4 subnet without host bits, such as 10.32.0.0/16",
          t -> t.contains(":") || !isBlock(t) ? Optional.empty() : Optional.of(t));

  /** Bits per second; 0 is no limit. */
  static final Shape<Long> BITS =
      new Shape<>(
          "a bandwidth such as 10Mbit, 1Gbit or 512kbit, at least 1kbit, or unlimited",
          Shape::bits);

  static final Shape<Long> SEED =
      new Shape<>(
          "a whole number from " + Long.MIN_VALUE + " to " + Long.MAX_VALUE,
          t -> {
            try {
              return Optional.of(Long.parseLong(t));
            } catch (NumberFormatException _) {
              return Optional.empty();
            }
          });

  static Shape<String> text(String pattern, String allowed) {
    Pattern compiled = Pattern.compile(pattern);
    return new Shape<>(
        allowed, t -> compiled.matcher(t).matches() ? Optional.of(t) : Optional.empty());
  }

  /** A name that the scenario defines. Unlike keywords, names are case-sensitive. */
  static Shape<String> reference(List<String> names) {
    return new Shape<>(choice(names).allowed(), t -> Optional.of(t).filter(names::contains));
  }

  static Shape<String> choice(List<String> words) {
    return new Shape<>("one of " + String.join(", ", words), t -> Literals.keyword(t, words));
  }

  static Shape<Integer> whole(int min, int max) {
    return whole(min, max, Literals::integer);
  }

  static Shape<Integer> whole(int min, int max, Function<String, Optional<Long>> syntax) {
    return new Shape<>(
        "a whole number from %d to %d".formatted(min, max),
        t -> syntax.apply(t).filter(n -> n >= min && n <= max).map(Long::intValue));
  }

  static Shape<Double> decimal(double min, double max) {
    return new Shape<>(
        "a number from %s to %s".formatted(plain(min), plain(max)),
        t ->
            DECIMAL.matcher(t).matches()
                ? Optional.of(Double.parseDouble(t)).filter(d -> d >= min && d <= max)
                : Optional.empty());
  }

  /** A percentage or fraction up to {@code most}, inclusive if {@code inclusive}. */
  static Shape<Double> share(double most, boolean inclusive) {
    return new Shape<>(
        "a fraction from 0%% to %s%s, such as 5%% or 0.05"
            .formatted(inclusive ? "" : "below ", percent(most)),
        t -> {
          boolean percent = t.endsWith("%");
          String digits = percent ? t.substring(0, t.length() - 1) : t;
          if (!DECIMAL.matcher(digits).matches()) {
            return Optional.empty();
          }
          BigDecimal number = new BigDecimal(digits).movePointLeft(percent ? 2 : 0);
          return Optional.of(number.doubleValue())
              .filter(d -> d >= 0 && (inclusive ? d <= most : d < most));
        });
  }

  /** A duration in milliseconds, which may be negative if the range allows. */
  static Shape<Long> duration(long min, long max) {
    return new Shape<>(
        "a duration from %s to %s, such as 500ms, 10s, 5m or 2h"
            .formatted(millis(min), millis(max)),
        t -> Durations.millis(t).filter(v -> v >= min && v <= max));
  }

  static Shape<Long> micros(long min, long max) {
    return new Shape<>(
        "a duration from %s to %s, such as 200us, 0.5ms or 80ms"
            .formatted(formatMicros(min), formatMicros(max)),
        t -> Durations.micros(t).filter(v -> v >= min && v <= max));
  }

  private static boolean isAddress(String text) {
    try {
      IpAddress.parse(text);
      return true;
    } catch (InvalidAddressException _) {
      return false;
    }
  }

  private static boolean isBlock(String text) {
    try {
      IpPrefix.parseSubnet(text);
      return true;
    } catch (InvalidAddressException _) {
      return false;
    }
  }

  private static Optional<Long> bits(String text) {
    if (text.equalsIgnoreCase("unlimited")) {
      return Optional.of(0L);
    }
    Matcher matcher = BANDWIDTH.matcher(text.toLowerCase(Locale.ROOT));
    if (!matcher.matches()) {
      return Optional.empty();
    }
    long factor =
        switch (matcher.group(2)) {
          case "bit" -> 1;
          case "kbit" -> 1_000;
          case "mbit" -> 1_000_000;
          default -> 1_000_000_000;
        };
    long count = Long.parseLong(matcher.group(1));
    return Optional.of(count)
        .filter(c -> c <= Long.MAX_VALUE / factor && c * factor >= 1_000)
        .map(c -> c * factor);
  }

  static String millis(long millis) {
    return millis < 0 ? "-" + Durations.format(-millis) : Durations.format(millis);
  }

  static String formatMicros(long micros) {
    if (micros > 0 && micros % MICROS_PER_SECOND == 0) {
      return micros / MICROS_PER_SECOND + "s";
    }
    return micros > 0 && micros % MICROS_PER_MILLI == 0
        ? micros / MICROS_PER_MILLI + "ms"
        : micros + "us";
  }

  static String formatBits(long bits) {
    if (bits == 0) {
      return "unlimited";
    }
    if (bits % 1_000_000_000 == 0) {
      return bits / 1_000_000_000 + "Gbit";
    }
    if (bits % 1_000_000 == 0) {
      return bits / 1_000_000 + "Mbit";
    }
    return bits % 1_000 == 0 ? bits / 1_000 + "kbit" : bits + "bit";
  }

  /** Formats a percentage without rounding. */
  static String percent(double share) {
    BigDecimal hundred = new BigDecimal(Double.toString(share)).movePointRight(2);
    return hundred.signum() == 0 ? "0%" : hundred.stripTrailingZeros().toPlainString() + "%";
  }

  /** Formats without an exponent or rounding. */
  static String plain(double number) {
    BigDecimal exact = new BigDecimal(Double.toString(number));
    return exact.signum() == 0 ? "0" : exact.stripTrailingZeros().toPlainString();
  }

  /** The key that scenario files use for a protocol. */
  static String key(Protocol protocol) {
    return protocol.name().toLowerCase(Locale.ROOT);
  }
}
