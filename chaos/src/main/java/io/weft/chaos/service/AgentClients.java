package io.weft.chaos.service;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VoterView;
import io.weft.node.api.view.VotersView;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Read-only access to agents by name. A failed precondition throws {@link ApiException}. */
public final class AgentClients {
  private static final int FEWEST_VOTERS = 3;

  private record Agent(String node, Path socket) {}

  private final SortedMap<String, Agent> agents;

  private AgentClients(SortedMap<String, Agent> agents) {
    this.agents = agents;
  }

  /** Identifies the agents, which must be distinct hosts of one healthy cluster. */
  public static AgentClients of(List<String> paths) {
    SortedMap<String, Agent> agents = new TreeMap<>();
    // By identity: two clusters may have one name.
    List<MemberView> known = new ApiClient(Path.of(paths.getFirst())).members().members();
    for (String path : paths) {
      StatusView agent = new ApiClient(Path.of(path)).status();
      Agent other = agents.put(agent.name(), new Agent(agent.node(), Path.of(path)));
      if (other != null) {
        throw usage(
            "%s and %s both lead to host '%s': pass one --socket per host"
                .formatted(other.socket(), path, agent.name()));
      }
      if (known.stream().noneMatch(member -> member.id().equals(agent.node()))) {
        throw usage(
            "%s and %s lead to different clusters: use sockets from one cluster"
                .formatted(paths.getFirst(), path));
      }
    }
    AgentClients reached = new AgentClients(agents);
    reached.checkWell(0);
    return reached;
  }

  /** The agents' node IDs, ordered by host name. */
  public List<String> nodes() {
    return agents.values().stream().map(Agent::node).toList();
  }

  /** Checks that each agent may be stopped for this long, and that all voters can be watched. */
  public void checkStoppable(long holdMillis) {
    Set<String> lacking = new TreeSet<>(voters());
    nodes().forEach(lacking::remove);
    if (!lacking.isEmpty()) {
      throw usage(
          "each voter must have a --socket: add one for "
              + ask(hosts().getFirst()).members().members().stream()
                  .filter(member -> lacking.contains(member.id()))
                  .map(MemberView::name)
                  .collect(Collectors.joining(", ")));
    }
    VoterPolicyView policy = ask(hosts().getFirst()).voters().policy();
    if (policy.pinned().isEmpty() && holdMillis > policy.replaceAfterMillis() / 2) {
      throw usage(
          "this cluster replaces a voter that is down for %d s: use a --hold of at most half that"
              .formatted(policy.replaceAfterMillis() / 1_000));
    }
  }

  List<String> hosts() {
    return List.copyOf(agents.keySet());
  }

  Path socket(String host) {
    return Objects.requireNonNull(agents.get(host), host).socket();
  }

  ApiClient ask(String host) {
    return new ApiClient(socket(host));
  }

  /** The IDs of the current voters. */
  Set<String> voters() {
    return ask(hosts().getFirst()).voters().voters().stream()
        .map(VoterView::id)
        .collect(Collectors.toSet());
  }

  /** The highest commit index that any of the agents knows. */
  long commitIndex() {
    return hosts().stream().mapToLong(host -> ask(host).status().commitIndex()).max().orElse(0);
  }

  /** Whether a host's agent responds, even with an error. */
  boolean answers(String host) {
    try {
      var _ = ask(host).status();
      return true;
    } catch (ApiException e) {
      return e.kind() != ErrorKind.UNREACHABLE;
    }
  }

  /**
   * Checks that the cluster could now survive the loss of any one host.
   *
   * @param index the log index that each voter must have reached, which only a leader can report
   */
  void checkWell(long index) {
    agents.forEach((host, agent) -> {
      VotersView view = ask(host).voters();
      if (view.stale() || view.leader() == null) {
        throw unwell(host + " has no contact with the registry");
      }
      if (view.voters().size() < FEWEST_VOTERS) {
        throw unwell("the registry has fewer than three voters");
      }
      if (!view.voters().stream().allMatch(VoterView::reachable)) {
        throw unwell(host + " has no link to one of the voters");
      }
      if (index > 0
          && agent.node().equals(view.leader())
          && view.voters().stream()
              .anyMatch(one -> !one.id().equals(agent.node()) && one.matchIndex() < index)) {
        throw unwell("a voter lags behind the leader " + host);
      }
    });
  }

  private static ApiException unwell(String why) {
    return new ApiException(ErrorKind.REFUSED, why + ": fix that first; see 'weft voters'");
  }

  private static ApiException usage(String line) {
    return new ApiException(ErrorKind.USAGE, line);
  }
}
