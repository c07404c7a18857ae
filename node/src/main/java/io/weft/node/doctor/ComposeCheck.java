package io.weft.node.doctor;

import io.weft.linux.process.Subprocess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Warns of a Docker Compose that uses an existing network without comparing it with its file. */
final class ComposeCheck {
  private static final Pattern VERSION = Pattern.compile("v?((\\d{1,4})\\.(\\d{1,4})[\\w.+~-]*)");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private ComposeCheck() {}

  /** Empty if Compose is recent, absent, or of an unknown version. */
  static Optional<Check> examine() {
    var compose = new ProcessBuilder("docker", "compose", "version", "--short");
    try {
      return of(Subprocess.run(compose.redirectError(Redirect.DISCARD), TIMEOUT).output());
    } catch (IOException _) {
      return Optional.empty(); // no Docker, or one that hangs
    }
  }

  static Optional<Check> of(String output) {
    Matcher version = VERSION.matcher(output.strip());
    if (!version.matches()) {
      return Optional.empty();
    }
    int major = Integer.parseInt(version.group(2));
    return major > 2 || (major == 2 && Integer.parseInt(version.group(3)) >= 31)
        ? Optional.empty()
        : Optional.of(
            Check.warn(
                "compose",
                "Compose %s ignores changes to an existing network, even 'internal: true'"
                    .formatted(version.group(1)),
                "install Compose 2.31 or later, or apply changes with 'docker compose down && docker compose up -d'"));
  }
}
