package io.weft.chaos.service;

import io.weft.chaos.cluster.Access;
import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.Guard;
import io.weft.chaos.cluster.Sandbox;
import io.weft.chaos.nemesis.Insistence;
import io.weft.chaos.nemesis.StuckException;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.CreateNetworkRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in service. It is asked through its agents' sockets, and written to in a sandbox. The
 * one fault it takes is that one agent at a time is stopped, by the operator's commands, while all
 * else is well.
 */
public final class ServiceCluster extends UntouchableHosts {
  private final Access access;
  private final Reached reached;
  private final Sandbox sandbox;
  private final Path log;
  private final Guard guard;

  /** The last one, until its agent was started. Set under this object's lock. */
  private volatile @Nullable Outage outage;

  /** The host whose agent was seen to be gone in it. */
  private volatile @Nullable String down;

  /** After an outage that went wrong there is no other. */
  private volatile boolean spared;

  private volatile boolean closed;

  private ServiceCluster(Access access, Reached reached, Sandbox sandbox, Path log) {
    this.access = access;
    this.reached = reached;
    this.sandbox = sandbox;
    this.log = log;
    this.guard =
        Guard.runs(
            Leftovers.class,
            Stream.concat(Stream.of(sandbox.prefix()), access.sockets().stream())
                .toArray(String[]::new));
  }

  /**
   * Sees that a run can be done, and undone.
   *
   * @param seed the run's, after which its networks are named
   * @param log gets what the operator's commands print
   * @throws ApiException or {@link ClusterException} when not
   */
  public static ServiceCluster enter(Access access, long seed, Path log) {
    Reached reached = Reached.of(access.sockets());
    Access.Commands commands = access.commands();
    if (commands != null) {
      reached.hosts().forEach(host -> Outage.rehearsal(commands, host, log).end());
    }
    Sandbox sandbox = new Sandbox("weft-chaos-" + seed + "-", access.subnet());
    ServiceCluster cluster = new ServiceCluster(access, reached, sandbox, log);
    try {
      Leftovers.remove(sandbox.prefix(), access.sockets());
      cluster.trySubnet();
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** The registry knows best whether it overlaps with a network, or with the hosts' addresses. */
  private void trySubnet() {
    ApiClient agent = client(hosts().getFirst());
    String name = sandbox.name("all");
    try {
      agent.createNetwork(
          new CreateNetworkRequest(name, sandbox.range(), null, null, null, null, null));
    } catch (ApiException e) {
      throw new ApiException(
          e.kind(), "the run's networks cannot be made in its --subnet: " + e.line(), e);
    }
    agent.removeNetwork(name);
  }

  @Override
  public List<String> hosts() {
    return reached.hosts();
  }

  @Override
  public Path socket(String host) {
    return reached.socket(host);
  }

  /**
   * A forwarded socket takes a call though its agent is gone. The outcome of each would be unknown,
   * and many such are more than the checker of linearizability can weigh.
   */
  @Override
  public ApiClient client(String host) {
    if (closed || host.equals(down)) {
      throw new ApiException(ErrorKind.UNREACHABLE, "no agent is running for this run on " + host);
    }
    return new ApiClient(socket(host));
  }

  @Override
  public Sandbox sandbox() {
    return sandbox;
  }

  /** Those that the operator has chosen. */
  @Override
  public int chooseVoters() {
    return client(hosts().getFirst()).voters().voters().size();
  }

  @Override
  public List<State> states() {
    return hosts().stream()
        .map(host -> reached.answers(host) ? State.RUNNING : State.DEAD)
        .toList();
  }

  @Override
  public void terminate(List<String> hosts) {
    if (hosts.size() != 1 || spared) {
      throw new ClusterException("no more agents are stopped in a cluster in service");
    }
    String host = hosts.getFirst();
    spared = true;
    reached
        .weakness()
        .ifPresent(
            why -> {
              throw new ClusterException(host + " is not stopped, as " + why);
            });
    begin(host).awaitStop();
    if (reached.answers(host)) {
      throw new ClusterException(
          "the agent of %s still answers: --stop-with must end only when it has; see %s"
              .formatted(host, log));
    }
    down = host;
    spared = false;
  }

  private synchronized Outage begin(String host) {
    if (closed || outage != null) {
      throw new ClusterException("no more agents are stopped in a cluster in service");
    }
    Outage begun = Outage.begin(Objects.requireNonNull(access.commands()), host, log);
    outage = begun;
    return begun;
  }

  /** Returns only when the cluster could do without the next host. */
  @Override
  public void start(List<String> hosts) {
    Outage open = outage;
    if (open == null || !hosts.contains(open.host())) {
      return;
    }
    boolean before = spared;
    spared = true;
    try {
      end(open);
    } catch (ClusterException e) {
      throw new StuckException(String.valueOf(e.getMessage())); // the agent does not start again
    }
    Insistence.until(
        open.host() + " answers again, and all hear from the registry and hold its voters alive",
        () -> !client(open.host()).networks().stale() && reached.weakness().isEmpty());
    spared = before;
  }

  private void end(Outage open) {
    try {
      down = null;
      open.end();
    } finally {
      synchronized (this) {
        outage = null;
      }
    }
  }

  /** They stay on their hosts. */
  @Override
  public void keepLogs(Path directory) {}

  /** Starts the agent that is stopped, if one is, and removes the run's networks. */
  @Override
  public void close() {
    Outage open;
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      open = outage;
    }
    try {
      if (open != null) {
        end(open);
      }
    } finally {
      Leftovers.remove(sandbox.prefix(), access.sockets());
      guard.close();
    }
  }
}
