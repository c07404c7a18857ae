package io.weft.chaos.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A run's access to an existing cluster (design/chaos.md).
 *
 * @param sockets absolute paths, one per agent
 * @param nodes their identities at the start of the run; empty until then
 * @param subnet an IPv4 /16 that the cluster does not use
 * @param commands null if no agent may be stopped
 */
public record Access(
    List<String> sockets, List<String> nodes, String subnet, @Nullable Commands commands) {
  /** Copies the lists. */
  public Access {
    sockets = List.copyOf(sockets);
    nodes = List.copyOf(nodes);
  }

  /** A copy of these access settings, bound to these hosts. */
  public Access to(List<String> found) {
    return new Access(sockets, found, subnet, commands);
  }

  /** The shell commands that stop and start the agent of the host named in {@code WEFT_HOST}. */
  public record Commands(String stop, String start) {}

  /** These settings as command-line options. */
  public String options() {
    StringBuilder text = new StringBuilder();
    sockets.forEach(socket -> text.append("--socket ").append(quoted(socket)).append(' '));
    text.append("--subnet ").append(subnet);
    if (commands != null) {
      text.append(" --stop-with ").append(quoted(commands.stop()));
      text.append(" --start-with ").append(quoted(commands.start()));
    }
    return text.toString();
  }

  private static String quoted(String word) {
    return word.matches("[\\w./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
