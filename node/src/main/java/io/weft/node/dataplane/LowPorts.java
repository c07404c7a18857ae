package io.weft.node.dataplane;

import io.weft.overlay.agent.control.Problem;
import io.weft.vxlan.kernel.VxlanSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The {@code kernel} driver encrypts what leaves from a low port, so users must not bind one. */
final class LowPorts {
  private static final Path FIRST_UNPRIVILEGED =
      Path.of("/proc/sys/net/ipv4/ip_unprivileged_port_start");

  private LowPorts() {}

  /** Examines the calling thread's network namespace. */
  static Optional<Problem> problem() {
    try {
      int first = Integer.parseInt(Files.readAllLines(FIRST_UNPRIVILEGED).getFirst());
      return first > VxlanSettings.LAST_SOURCE_PORT
          ? Optional.empty()
          : Optional.of(
              Problem.warn(
                  "frames-forgeable",
                  "any local user can forge frames to peers, because net.ipv4.ip_unprivileged_port_start is "
                      + first,
                  "set it to 1024, or switch drivers with 'weft up --set driver=user'"));
    } catch (IOException _) {
      return Optional.empty(); // without the setting, low ports are privileged
    }
  }
}
