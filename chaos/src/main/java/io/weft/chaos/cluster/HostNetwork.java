package io.weft.chaos.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs this machine's programs in a host's network namespace.
 *
 * @param path the namespace
 */
public record HostNetwork(String path) {
  private static final String GOSSIP_PORT = "7940";

  /** The exit code of timeout(1) on expiry. */
  private static final int TIMED_OUT = 124;

  /** The exit code of the UDP probe when it is refused. */
  private static final int REFUSED = 9;

  /** Runs a shell command in the namespace and returns whether it exited 0. */
  public boolean run(String command) {
    return exitCode("bash", "-c", command) == 0;
  }

  private int exitCode(String... command) {
    List<String> line = new ArrayList<>(List.of("nsenter", "--net=" + path));
    line.addAll(List.of(command));
    return ShortCommand.exitCode(line);
  }

  /**
   * Whether packets from this namespace reach an address and get a response. No agent needs to be
   * running.
   *
   * @param protocol "udp" or "tcp"
   */
  public boolean reaches(String address, String protocol) {
    boolean datagrams = protocol.equals("udp");
    // A refusal also proves the round trip, even if the agent is dead. For UDP it is the only
    // response: the ICMP error for the first datagram fails the second send.
    String knock =
        datagrams
            ? "exec 3<>/dev/udp/%s/9; for i in 1 2 3 4; do echo >&3 || exit 9; sleep 0.1; done"
                .formatted(address)
            : "exec 3<>/dev/tcp/%s/%s".formatted(address, GOSSIP_PORT);
    int code = exitCode("timeout", "0.5", "bash", "-c", knock);
    return datagrams ? code == REFUSED : code != TIMED_OUT;
  }
}
