package io.weft.overlay.input;

import io.weft.vxlan.desired.Bandwidth;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes rates in bits per second, as tc ({@code 10mbit}) and Kubernetes ({@code 10M})
 * spell them.
 */
public final class BitRate {
  public static final String UNLIMITED = "unlimited";

  /** The valid values, for messages. */
  public static final String EXPECTED =
      "a rate from 1kbit to 1pbit, such as 10mbit or 10M, or 'unlimited'";

  private static final List<String> PREFIXES = List.of("", "k", "m", "g", "t", "p");

  /**
   * The syntax of a rate. It excludes "mbps" and "mb", which mean bytes to tc and bits to many
   * people.
   */
  private static final Pattern RATE =
      Pattern.compile(
          "(\\+?[0-9]{0,18}\\.?[0-9]{1,18}(?:e\\+?[0-9]{1,2})?) ?(?:([kmgtp])(i)?)?(?:bit(?:/s)?)?");

  private BitRate() {}

  /** The rate, or 0 for no limit; empty if the text is malformed or out of bounds. */
  public static Optional<Long> read(String text) {
    Matcher match =
        RATE.matcher(text.equalsIgnoreCase(UNLIMITED) ? "0" : text.toLowerCase(Locale.ROOT));
    if (!match.matches()) {
      return Optional.empty();
    }
    int power = match.group(2) == null ? 0 : PREFIXES.indexOf(match.group(2));
    double bits =
        Double.parseDouble(match.group(1))
            * Math.pow(match.group(3) == null ? 1_000 : 1_024, power);
    return isValid(bits) ? Optional.of(Math.round(bits)) : Optional.empty();
  }

  /** As {@link #read}, but throws an {@link IllegalArgumentException} that names the setting. */
  public static long parse(String setting, String text) {
    return read(text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s must be %s, not '%s'".formatted(setting, EXPECTED, InputText.excerpt(text))));
  }

  public static boolean isValid(double bits) {
    return bits == 0
        || (bits >= Bandwidth.MIN_BITS_PER_SECOND && bits <= Bandwidth.MAX_BITS_PER_SECOND);
  }

  /** Uses the largest unit that needs no fraction. */
  public static String text(long bits) {
    long count = bits;
    int power = 0;
    for (; count % 1_000 == 0 && power < PREFIXES.size() - 1; power++) {
      count /= 1_000;
    }
    return bits == 0 ? UNLIMITED : count + PREFIXES.get(power) + "bit";
  }
}
