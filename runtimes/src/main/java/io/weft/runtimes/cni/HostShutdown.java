package io.weft.runtimes.cni;

import io.weft.linux.process.Subprocess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Asks systemd whether the host is shutting down, which runtimes do not tell their plugins. */
final class HostShutdown {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private HostShutdown() {}

  /** Whether the host is shutting down; always false without systemd. */
  static boolean isUnderWay() {
    try {
      Subprocess state = Subprocess.run(List.of("systemctl", "is-system-running"), TIMEOUT);
      return state.output().lines().anyMatch("stopping"::equals);
    } catch (IOException _) {
      return false;
    }
  }
}
