package io.weft.node.lifecycle;

import io.weft.linux.process.Subprocess;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The exit code and combined output of a program. */
record Exec(int code, String output) {
  private static final String PREFIX = "weft: ";

  /** Longer than a unit takes to start after the network, and than 'weft install' takes. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  static Exec run(String... command) throws IOException {
    Subprocess result = Subprocess.run(List.of(command), TIMEOUT);
    return new Exec(result.exitCode(), result.output().strip());
  }

  /** Returns the output of a program that must succeed. */
  static String checked(String... command) throws IOException {
    Exec result = run(command);
    if (result.code != 0) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "'%s' failed: %s".formatted(String.join(" ", command), result.error()));
    }
    return result.output;
  }

  /** Weft's last error line, or else the last line. */
  String error() {
    List<String> lines = output.lines().toList().reversed();
    return lines.stream()
        .filter(line -> line.startsWith(PREFIX))
        .map(line -> line.substring(PREFIX.length()))
        .findFirst()
        .orElse(lines.isEmpty() ? "exit code " + code : lines.getFirst());
  }
}
