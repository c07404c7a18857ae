package io.weft.chaos.cli;

import io.weft.chaos.run.Hold;
import io.weft.node.cli.common.DurationConverter;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads "1s..30s", or one time for both ends. */
final class HoldConverter implements ITypeConverter<Hold> {
  static final String HELP =
      "Fault duration, or a range to pick from at random (the first round uses the maximum);"
          + " default: 1s..30s, or for 'members' up to 10s per host plus 5s.";

  /** The longest hold time, limited because a round is kept in memory until it is checked. */
  private static final long MOST_MILLIS = 3_600_000;

  @Override
  public Hold convert(String text) {
    String[] ends = text.split("\\.\\.", 2);
    long least = new DurationConverter().convert(ends[0]).toMillis();
    long most = new DurationConverter().convert(ends[ends.length - 1]).toMillis();
    if (least > most || most > MOST_MILLIS) {
      throw new TypeConversionException(
          "'"
              + text
              + "' is not a valid hold time: put the shorter time first and use at most 1h, as in 1s..30s");
    }
    return new Hold(least, most);
  }
}
