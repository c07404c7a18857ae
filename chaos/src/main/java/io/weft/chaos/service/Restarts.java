package io.weft.chaos.service;

import io.weft.chaos.cluster.Access;
import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.nemesis.StuckException;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restarts an existing cluster's agents one at a time, only while it is healthy, and never after a
 * failure. A {@link StuckException} is a violation, and a {@link ClusterException} a harness error.
 */
final class Restarts {
  /** The time allowed for an agent to exit, the same as in weft.service. */
  private static final int GOODBYE_SECONDS = 20;

  private final Access.Commands commands;
  private final AgentClients reached;
  private final String nobody;
  private final Path log;
  private final Consumer<String> tell;
  private final Set<String> voters;

  /** The current outage; null once the stopped agent has been started again. */
  private @Nullable Outage outage;

  /** The host that was stopped, until its agent answers again. */
  private volatile @Nullable String away;

  private boolean over;

  /**
   * Tests the start command on each host, so that no agent is stopped that could not be restarted.
   *
   * @param nobody a network name in the run's sandbox that is never created
   */
  Restarts(
      Access.Commands commands,
      AgentClients reached,
      String nobody,
      Path log,
      Consumer<String> tell) {
    this.commands = commands;
    this.reached = reached;
    this.nobody = nobody;
    this.log = log;
    this.tell = tell;
    this.voters = reached.voters();
    reached.hosts().forEach(host -> Outage.rehearsal(commands, host, log).end());
  }

  /** Whether a host's agent is down because this run stopped it. */
  boolean isAway(String host) {
    return host.equals(away) && !reached.answers(host);
  }

  /** Stops an agent and waits for a registry write without it. Restarts the agent on failure. */
  void stop(String host) {
    try {
      checkOver();
      awaitWell(host);
      begin(host).awaitStop();
      awaitGone(host);
      String other = reached.hosts().get(reached.hosts().indexOf(host) == 0 ? 1 : 0);
      Retry.on("a write is acknowledged while " + host + " is down", () -> write(other));
    } catch (RuntimeException e) {
      finish();
      throw e;
    }
  }

  /** Waits until the agent has exited, because the stop command may only have sent a signal. */
  private void awaitGone(String host) {
    for (int seconds = 0; reached.answers(host); seconds++) {
      if (seconds == GOODBYE_SECONDS) {
        throw new ClusterException(
            "the agent of %s still responds %d s after --stop-with finished: see %s"
                .formatted(host, seconds, log));
      }
      Pause.millis(1_000);
    }
  }

  private void awaitWell(String host) {
    try {
      long index = reached.commitIndex();
      Retry.on("the cluster can tolerate stopping it", () -> reached.checkWell(index));
      if (!reached.voters().equals(voters)) {
        throw new ClusterException(
            host + " was not stopped: the voters have changed; start a new run");
      }
    } catch (StuckException | ApiException e) {
      throw new ClusterException(host + " was not stopped: " + e.getMessage(), e);
    }
  }

  /** Sends a write that changes nothing but still goes through the registry's log. */
  private void write(String host) {
    try {
      reached.ask(host).removeNetwork(nobody);
    } catch (ApiException e) {
      if (e.kind() != ErrorKind.NOT_FOUND_OR_FALSE) {
        throw e;
      }
    }
  }

  private synchronized void checkOver() {
    if (over || outage != null) {
      throw new ClusterException("no more agents will be stopped in this cluster");
    }
  }

  private synchronized Outage begin(String host) {
    checkOver();
    tell.accept("stopping the agent of " + host);
    Outage begun = Outage.begin(commands, host, log);
    outage = begun;
    away = host;
    return begun;
  }

  /** Starts the stopped agent, if any, and waits until it responds. */
  synchronized void start() {
    Outage open = outage;
    if (open == null) {
      return;
    }
    outage = null;
    try {
      open.end();
      Retry.until(open.host() + " responds again", () -> reached.answers(open.host()));
      away = null;
      tell.accept("the agent of " + open.host() + " runs");
    } catch (ClusterException | StuckException e) {
      over = true;
      // Said here, as another failure may be the one that the round tells of.
      tell.accept(
          "THE AGENT OF %s MAY STILL BE STOPPED: start it manually; see %s"
              .formatted(open.host(), log));
      throw new StuckException(String.valueOf(e.getMessage()));
    }
  }

  /** Starts the stopped agent, if any, and prevents further stops. */
  synchronized void finish() {
    over = true;
    try {
      start();
    } catch (StuckException e) {
      // It has warned.
    }
  }

  /** A warning for the operator if the voters changed during the run. */
  Optional<String> changeOfVoters() {
    return reached.voters().equals(voters)
        ? Optional.empty()
        : Optional.of("the voters changed during the run: see 'weft voters'");
  }
}
