package io.weft.chaos.cluster;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.VotersRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real agents, with one implementation per backend. Each method returns once its
 * effect is verified, or throws {@link io.weft.node.api.ApiException}.
 */
public interface LiveCluster extends AutoCloseable {
  /** The state of an agent's process. */
  enum State {
    RUNNING,
    FROZEN,
    DEAD
  }

  /** The hosts' names as the agents know them, in order. */
  List<String> hosts();

  /** The socket of a host's agent. */
  Path socket(String host);

  /** Returns an API client for a host's agent. */
  default ApiClient client(String host) {
    return new ApiClient(socket(host));
  }

  /** The networks that the run may create and remove. */
  default Sandbox sandbox() {
    return Sandbox.ALL;
  }

  /**
   * Configures and returns the number of voters: five if there are that many hosts, so that losing
   * two keeps the quorum.
   */
  default int chooseVoters() {
    int most = 5;
    if (hosts().size() < most) {
      return 3;
    }
    client(hosts().getFirst()).setVoters(new VotersRequest(null, most, null));
    return most;
  }

  /** The state of each host's agent, in host order. */
  List<State> states();

  /** Filters the hosts to those whose agents are running or frozen. */
  default List<String> alive(List<String> asked) {
    return in(asked, EnumSet.of(State.RUNNING, State.FROZEN));
  }

  /** Filters the hosts by the state of their agents. */
  default List<String> in(List<String> asked, Set<State> wanted) {
    List<State> states = states();
    return asked.stream()
        .filter(host -> wanted.contains(states.get(hosts().indexOf(host))))
        .toList();
  }

  /** Makes a network namespace for endpoints of a host. */
  Namespace newNamespace(String host);

  /** Sends SIGKILL to these agents. */
  void kill(List<String> hosts);

  /** Sends SIGKILL to another process of a host, such as its {@link #encryptor}. */
  void kill(String host, Path process);

  /** Stops these agents gracefully. */
  void terminate(List<String> hosts);

  /**
   * Called before the faults of a failed round are lifted, since lifting some faults disrupts
   * further hosts.
   */
  default void spare() {}

  /** Starts these agents again and waits until they answer. */
  void start(List<String> hosts);

  /** Sends SIGSTOP to these agents. */
  void freeze(List<String> hosts);

  /** Sends SIGCONT to these agents. */
  void thaw(List<String> hosts);

  /** Changes these hosts' addresses without notifying their agents. */
  void renumber(List<String> hosts);

  /** Offsets the wall clocks of these hosts' agents. It takes effect within two seconds. */
  void putClocksOff(List<String> hosts, long millis);

  /** Joins hosts as new members, after their agents have exited and their disks were wiped. */
  void join(List<String> hosts);

  /** The directory of a host's agent in a /proc that this machine sees. */
  Path process(String host);

  /** The /proc directories of all agents, skipping any that is not running. */
  default List<Path> processes() {
    List<Path> agents = new ArrayList<>();
    for (String host : hosts()) {
      try {
        agents.add(process(host));
      } catch (RuntimeException e) {
        // It does not run.
      }
    }
    return agents;
  }

  /** The /proc directory of a host's encryptor, if its agent reports one. */
  default Optional<Path> encryptor(String host) {
    return Pattern.compile("in process (\\d+)")
        .matcher(client(host).status().driverWhy())
        .results()
        .findFirst()
        .map(found -> process(host).resolveSibling(found.group(1)));
  }

  /**
   * The current resource usage of a host's agent.
   *
   * @throws IOException when it does not run
   */
  default Footprint footprint(String host) throws IOException {
    return Footprint.of(process(host));
  }

  /** Exhausts or restores the disk space of a host's agent. */
  void fillDisk(String host, boolean full);

  /** Kills these agents, and discards the unsynced writes on their disks. */
  void cutPower(List<String> hosts);

  /** Blocks all writes to these hosts' disks for the given time, and returns afterwards. */
  void stallDisks(List<String> hosts, int millis);

  /**
   * Selects the build that a host's agent runs from its next start.
   *
   * @param launcher that build's {@code weft}; null for this build
   */
  void install(String host, @Nullable Path launcher);

  /** A host's network namespace. */
  HostNetwork network(String host);

  /** A host's present address on the underlay. */
  String address(String host);

  /** The public address of the NAT in front of a host. */
  default Optional<String> natAddress(String host) {
    return Optional.empty();
  }

  default boolean isBehindNat(String host) {
    return natAddress(host).isPresent();
  }

  /** A host's data directory. */
  Path data(String host);

  /** Runs a shell command in a host's network namespace and returns whether it exited 0. */
  boolean run(String host, String command);

  /**
   * Like {@link #run}, but in the host's PID namespace, where the file name of a {@link #process}
   * is its PID.
   */
  boolean runAmongProcesses(String host, String command);

  /**
   * Lets only hosts that share a group reach each other.
   *
   * @param groups may overlap; at least two
   * @param oneWay drop only the packets from the first group to the others
   * @param only the protocol to drop, "udp" or "tcp"; null for all
   */
  void partition(List<List<String>> groups, boolean oneWay, @Nullable String only);

  /** Drops a percentage of a host's packets, in both directions. */
  void lose(String host, int percent);

  /** Heals every partition, but leaves packet loss in place. */
  void healCuts();

  /** Heals every partition, and ends all packet loss. */
  void heal();

  /**
   * Whether packets from one host reach another, and answers come back; its agent may be dead.
   *
   * @param protocol "udp" or "tcp"
   */
  boolean reaches(String from, String to, String protocol);

  /** Whether any path exists. One response proves that; only repeated losses disprove it. */
  default boolean hasPath(String from, String to, String protocol) {
    for (int i = 0; i < 10; i++) {
      if (reaches(from, to, protocol)) {
        return true;
      }
    }
    return false;
  }

  /** A packet capture on the underlay. */
  interface Wire {
    /** Stops the capture and returns its counts. */
    Heard end();
  }

  /**
   * Counts of ESP packets, plaintext VXLAN packets, packets with the text by kind, and missed
   * frames.
   */
  record Heard(long tunnelPackets, long vxlanPackets, SortedMap<String, Long> found, long missed) {}

  /** Starts searching the underlay for a plaintext marker. */
  Wire listen(String text);

  /** Appends the agents' new log output to one file per host in a directory. */
  void keepLogs(Path directory) throws IOException;

  /** Removes the cluster. Safe to call twice. */
  @Override
  void close();
}
