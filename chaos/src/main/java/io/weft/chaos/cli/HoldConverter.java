package io.weft.chaos.cli;

import io.weft.chaos.run.Hold;
import io.weft.node.cli.DurationConverter;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads "1s..30s", or one time for both ends. */
final class HoldConverter implements ITypeConverter<Hold> {
  static final String HELP =
      "For how long faults stay: a time, or a range to draw from, of which the first round takes the longest; default: 1s..30s, and for 'members' up to 10s a host and 5s more.";

  /** A round is kept in memory until it is judged. */
  private static final long MOST_MILLIS = 3_600_000;

  @Override
  public Hold convert(String text) {
    String[] ends = text.split("\\.\\.", 2);
    long least = new DurationConverter().convert(ends[0]).toMillis();
    long most = new DurationConverter().convert(ends[ends.length - 1]).toMillis();
    if (least > most || most > MOST_MILLIS) {
      throw new TypeConversionException(
          "'" + text + "' is no hold: write the shorter time first and at most 1h, as in 1s..30s");
    }
    return new Hold(least, most);
  }
}
