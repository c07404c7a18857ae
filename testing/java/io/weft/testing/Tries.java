package io.weft.testing;

import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.LongStream;

/**
 * Decides how many tries a randomized test makes, from the full number that the test states.
 *
 * <p>A test makes all its tries if the environment variable {@code PROPERTY_SCALE} is set. CI sets
 * it to 1, and so does {@code ./weft test} for any run but the quick suite. Otherwise a test makes
 * the first tenth, so a failure of the quick suite recurs in a full run. A greater scale multiplies
 * only the tries of a {@link PropertyTest}: other tests' bounds are meant for their fixed seeds.
 *
 * <p>A test that asserts on its tries together, such as on their mean or on the cases that they
 * reached, uses this class only if the assertion also holds for the first tenth.
 */
public final class Tries {
  private static final int QUICK_DIVISOR = 10;

  private Tries() {}

  /** The number of tries to make in this run. */
  public static int of(int full) {
    return of(full, scale(System.getenv()));
  }

  static int of(int full, OptionalInt scale) {
    return scale.isPresent() ? full : Math.ceilDiv(full, QUICK_DIVISOR);
  }

  /** One seed for each try, counting from 1. */
  public static LongStream seeds(int full) {
    return LongStream.rangeClosed(1, of(full));
  }

  /** The value of {@code PROPERTY_SCALE}; empty in the quick suite. */
  static OptionalInt scale(Map<String, String> environment) {
    String text = environment.getOrDefault("PROPERTY_SCALE", "");
    if (text.isEmpty()) {
      return OptionalInt.empty();
    }
    if (!text.matches("[1-9][0-9]{0,5}")) {
      throw new IllegalArgumentException(
          "PROPERTY_SCALE is '" + text + "'; use an integer from 1 to 999999");
    }
    return OptionalInt.of(Integer.parseInt(text));
  }
}
