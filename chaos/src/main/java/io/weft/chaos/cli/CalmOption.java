package io.weft.chaos.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.DurationConverter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --calm}, of a run and of a matrix. */
final class CalmOption {
  /** The longest calm period, limited because a round is kept in memory until it is checked. */
  private static final Duration LONGEST = Duration.ofHours(1);

  @Option(
      names = "--calm",
      paramLabel = "T",
      converter = DurationConverter.class,
      description =
          "How long each round continues after healing, with no traffic loss allowed; 60s covers"
              + " an agent's startup grace periods. Default: 0s.")
  private @Nullable Duration calm;

  boolean isGiven() {
    return calm != null;
  }

  long millis() {
    if (calm != null && calm.compareTo(LONGEST) > 0) {
      throw new ApiException(ErrorKind.USAGE, "--calm must be at most 1h");
    }
    return calm == null ? 0 : calm.toMillis();
  }
}
