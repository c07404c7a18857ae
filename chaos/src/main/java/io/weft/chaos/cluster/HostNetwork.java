package io.weft.chaos.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * A host's network as this machine sees it: programs of this machine run in its namespace, whether
 * the host has any of its own or not.
 *
 * @param path of the network namespace
 */
public record HostNetwork(String path) {
  private static final String GOSSIP_PORT = "7940";

  /** What timeout(1) ends with when time was up. */
  private static final int TIMED_OUT = 124;

  /** What the knocking with datagrams ends with when one was refused. */
  private static final int REFUSED = 9;

  /** Runs a shell's command in there; whether it ended with 0. */
  public boolean run(String command) {
    return exitCode("bash", "-c", command) == 0;
  }

  private int exitCode(String... command) {
    List<String> line = new ArrayList<>(List.of("nsenter", "--net=" + path));
    line.addAll(List.of(command));
    return ShortCommand.exitCode(line);
  }

  /**
   * Whether packets from there reach an address, and answers come back; no agent need be alive.
   *
   * @param protocol "udp" or "tcp"
   */
  public boolean reaches(String address, String protocol) {
    boolean datagrams = protocol.equals("udp");
    // A refusal has come all the way back too: the agent there may be dead. Of datagrams nothing
    // else ever does: the second one is refused here, once the word of the first has come.
    String knock =
        datagrams
            ? "exec 3<>/dev/udp/%s/9; for i in 1 2 3 4; do echo >&3 || exit 9; sleep 0.1; done"
                .formatted(address)
            : "exec 3<>/dev/tcp/%s/%s".formatted(address, GOSSIP_PORT);
    int code = exitCode("timeout", "0.5", "bash", "-c", knock);
    return datagrams ? code == REFUSED : code != TIMED_OUT;
  }
}
