package io.weft.chaos.cli;

import io.weft.node.cli.DurationConverter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How long a command may begin rounds; counted from when it began itself. */
final class TimeLimitOption {
  private final long beganNanos = System.nanoTime();

  @Option(
      names = "--time-limit",
      paramLabel = "T",
      converter = DurationConverter.class,
      description =
          "No round begins later than this after the command's start, for example 20m; the cluster"
              + " has to come up first.")
  private @Nullable Duration limit;

  /** What is wrong where it let no round begin. */
  static final String TOO_SHORT =
      "no round was begun within --time-limit, which counts from the start of the command: give it"
          + " more";

  boolean isGiven() {
    return limit != null;
  }

  /** No round begins after this, by {@link System#nanoTime}. */
  long untilNanos() {
    return beganNanos + (limit == null ? Long.MAX_VALUE / 2 : limit.toNanos());
  }
}
