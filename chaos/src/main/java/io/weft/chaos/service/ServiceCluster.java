package io.weft.chaos.service;

import io.weft.chaos.cluster.Access;
import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.Guard;
import io.weft.chaos.cluster.Sandbox;
import io.weft.chaos.nemesis.StuckException;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.NetworkCreation;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An existing cluster, where writes stay in a sandbox. The only permitted fault is stopping one
 * agent at a time with the operator's commands.
 */
public final class ServiceCluster extends ProtectedHosts {
  private final Access access;
  private final AgentClients reached;
  private final Sandbox sandbox;
  private final Consumer<String> tell;
  private final @Nullable Restarts restarts;
  private final Guard guard;
  private volatile boolean closed;

  private ServiceCluster(
      Access access, AgentClients reached, long seed, Path log, Consumer<String> tell) {
    this.access = access;
    this.reached = reached;
    this.sandbox = new Sandbox("weft-chaos-" + seed + "-", access.subnet());
    this.tell = tell;
    Access.Commands commands = access.commands();
    this.restarts =
        commands == null
            ? null
            : new Restarts(commands, reached, sandbox.name("nobody"), log, tell);
    this.guard =
        Guard.runs(
            Leftovers.class,
            Stream.concat(Stream.of(sandbox.prefix()), access.sockets().stream())
                .toArray(String[]::new));
  }

  /**
   * Prepares a run on a live cluster, and checks that its changes can be made and undone.
   *
   * @param reached the agents behind the sockets of {@code access}
   * @param seed the run's seed, which names its networks
   * @param log receives the output of the operator's commands
   * @param tell receives a line for each stop, start and cleanup result
   * @throws ApiException or {@link ClusterException} if a check fails
   */
  public static ServiceCluster enter(
      Access access, AgentClients reached, long seed, Path log, Consumer<String> tell) {
    ServiceCluster cluster = new ServiceCluster(access, reached, seed, log, tell);
    try {
      Leftovers.remove(cluster.sandbox.prefix(), access.sockets());
      cluster.trySubnet();
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Lets the registry check whether the subnet overlaps a network or the hosts' addresses. */
  private void trySubnet() {
    ApiClient agent = client(hosts().getFirst());
    String name = sandbox.name("all");
    try {
      agent.createNetwork(NetworkCreation.overlay(name, sandbox.range(), null));
    } catch (ApiException e) {
      throw new ApiException(
          e.kind(), "cannot create the run's networks in its --subnet: " + e.line(), e);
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
   * Returns a host's client, or throws while the run has its agent stopped. A forwarded socket
   * would accept the calls, and their unknown outcomes would overwhelm the linearizability checker.
   */
  @Override
  public ApiClient client(String host) {
    if (closed || (restarts != null && restarts.isAway(host))) {
      throw new ApiException(ErrorKind.UNREACHABLE, "no agent is running for this run on " + host);
    }
    return reached.ask(host);
  }

  @Override
  public Sandbox sandbox() {
    return sandbox;
  }

  /** Returns the current number of voters, leaving the operator's choice unchanged. */
  @Override
  public int chooseVoters() {
    return reached.voters().size();
  }

  @Override
  public List<State> states() {
    return hosts().stream()
        .map(host -> reached.answers(host) ? State.RUNNING : State.DEAD)
        .toList();
  }

  @Override
  public void terminate(List<String> hosts) {
    if (restarts == null || hosts.size() != 1) {
      throw new ClusterException("a live cluster may only lose one agent, through --stop-with");
    }
    restarts.stop(hosts.getFirst());
  }

  @Override
  public void start(List<String> hosts) {
    if (restarts != null) {
      restarts.start();
    }
  }

  @Override
  public void spare() {
    if (restarts != null) {
      restarts.finish();
    }
  }

  /** Does nothing: a live cluster's logs stay on its hosts. */
  @Override
  public void keepLogs(Path directory) {}

  /** Starts the agent that is stopped, if one is, and removes the run's networks. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    spare();
    for (String host : hosts()) {
      if (!reached.answers(host)) {
        tell.accept(
            "%s is not responding at %s: check its agent and the socket forwarding"
                .formatted(host, socket(host)));
      }
    }
    try {
      Leftovers.remove(sandbox.prefix(), access.sockets());
      guard.close();
      tell.accept("the run's networks are removed");
      if (restarts != null) {
        restarts.changeOfVoters().ifPresent(tell);
      }
    } catch (StuckException | ApiException e) {
      tell.accept(String.valueOf(e.getMessage())); // and the round's verdict is still printed
    }
  }
}
