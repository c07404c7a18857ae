package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.simulator.history.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A rolling restart of all agents. */
final class RollingNemesis implements HostsNemesis {
  @Override
  public String name() {
    return "roll";
  }

  @Override
  public String description() {
    return "graceful rolling restart of all hosts, one at a time";
  }

  @Override
  public List<Victims> victims() {
    return List.of(Victims.ALL);
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new Upgrade(cluster, hosts, Victims.voters(cluster), new ArrayList<>());
  }

  /**
   * Stops the first host for the fault's duration, and restarts the others in turn when it is
   * lifted.
   *
   * @param gone the hosts whose agents had exited before their turn
   */
  private record Upgrade(
      LiveCluster cluster, List<String> hosts, List<String> voters, List<String> gone)
      implements Disturbance {
    @Override
    public String kind() {
      return "roll";
    }

    @Override
    public FaultAction act() {
      return FaultAction.of(new Fault.Crash(hosts.subList(0, 1)));
    }

    @Override
    public FaultAction end() {
      return FaultAction.of(new Fault.Restart(hosts));
    }

    @Override
    public boolean leavesMajority() {
      return Victims.leaveMajority(voters, hosts.subList(0, 1));
    }

    @Override
    public List<String> mayEnd() {
      return hosts.subList(0, 1);
    }

    @Override
    public void strike() {
      stop(hosts.getFirst());
    }

    private void stop(String host) {
      if (cluster.alive(List.of(host)).isEmpty()) {
        gone.add(host);
      }
      StuckException.unlessDone(() -> cluster.terminate(List.of(host)));
    }

    @Override
    public void prove() {
      if (!cluster.alive(hosts.subList(0, 1)).isEmpty()) {
        throw new StuckException("the agent of " + hosts.getFirst() + " did not exit on SIGTERM");
      }
    }

    @Override
    public void lift() {
      cluster.start(hosts.subList(0, 1));
      for (String next : hosts.subList(1, hosts.size())) {
        stop(next);
        cluster.start(List.of(next));
      }
    }

    @Override
    public Optional<String> setback() {
      return gone.isEmpty() ? Optional.empty() : Optional.of(Survivors.missing(gone));
    }
  }
}
