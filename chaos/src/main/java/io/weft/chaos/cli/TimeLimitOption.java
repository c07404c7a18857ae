package io.weft.chaos.cli;

import io.weft.node.cli.common.DurationConverter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The time after a command's start in which it may begin rounds. */
final class TimeLimitOption {
  private final long beganNanos = System.nanoTime();

  @Option(
      names = "--time-limit",
      paramLabel = "T",
      converter = DurationConverter.class,
      description =
          "Start no new round after this time, for example 20m. Includes cluster startup.")
  private @Nullable Duration limit;

  /** The error if the limit allowed no round. */
  static final String TOO_SHORT =
      "no round started within --time-limit, which includes cluster startup: increase it";

  boolean isGiven() {
    return limit != null;
  }

  /** No round begins after this, by {@link System#nanoTime}. */
  long untilNanos() {
    return beganNanos + (limit == null ? Long.MAX_VALUE / 2 : limit.toNanos());
  }
}
