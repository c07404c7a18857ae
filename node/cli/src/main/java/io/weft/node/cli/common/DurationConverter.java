package io.weft.node.cli.common;

import io.weft.overlay.input.Durations;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Non-negative {@link Durations} in flags. */
public final class DurationConverter implements ITypeConverter<Duration> {
  /** The longest duration, which leaves room to add a timestamp without overflow. */
  private static final long MAX_MILLIS = Duration.ofDays(999_999_999).toMillis();

  /** Also takes a bare number as seconds, as ping(8) and top(1) do. */
  public static final class OrSeconds implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return new DurationConverter().convert(text.matches("[\\d.]+") ? text + "s" : text);
    }
  }

  @Override
  public Duration convert(String text) {
    return Durations.millis(text)
        .filter(millis -> millis >= 0 && millis <= MAX_MILLIS)
        .map(Duration::ofMillis)
        .orElseThrow(() ->
            new TypeConversionException(
                "'"
                    + text
                    + "' is not a duration: use a value such as 500ms, 1.5s, 1m30s, 24h or 7d"));
  }
}
