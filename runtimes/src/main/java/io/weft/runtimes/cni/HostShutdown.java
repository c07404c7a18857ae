package io.weft.runtimes.cni;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;

/** Asks systemd whether the host is shutting down, which runtimes do not tell their plugins. */
final class HostShutdown {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private HostShutdown() {}

  /** Whether the host is shutting down; always false without systemd. */
  static boolean isUnderWay() {
    try {
      Process systemctl = new ProcessBuilder("systemctl", "is-system-running").start();
      try (BufferedReader output = systemctl.inputReader()) {
        return systemctl.waitFor(TIMEOUT) && "stopping".equals(output.readLine());
      } finally {
        systemctl.destroy();
      }
    } catch (IOException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
