package io.weft.chaos.cluster;

import io.weft.linux.process.Subprocess;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;

/** Runs a short-lived local command. */
final class ShortCommand {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private ShortCommand() {}

  /** Returns the exit code and discards the output. */
  static int exitCode(List<String> command) {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    try {
      return Subprocess.run(builder.redirectOutput(Redirect.DISCARD), TIMEOUT).exitCode();
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new ApiException(ErrorKind.REFUSED, "interrupted", e);
      }
      throw new ClusterException("cannot run " + command.getFirst() + ": " + e.getMessage(), e);
    }
  }
}
