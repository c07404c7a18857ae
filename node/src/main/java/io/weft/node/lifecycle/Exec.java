package io.weft.node.lifecycle;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The exit code and combined output of a program. */
record Exec(int code, String output) {
  private static final String PREFIX = "weft: ";

  static Exec run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Exec(process.waitFor(), output.strip());
  }

  /** Returns the output of a program that must succeed. */
  static String checked(String... command) throws IOException, InterruptedException {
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
