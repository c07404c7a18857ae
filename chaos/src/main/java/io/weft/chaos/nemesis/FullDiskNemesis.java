package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.LiveCluster.State;
import io.weft.chaos.cluster.Outfit;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Lets agents write no file any more, as a full disk does. One that cannot go on without ends, and
 * is started again once there is room.
 */
record FullDiskNemesis(Shortage shortage) implements HostsNemesis {
  /** An agent that is about to end for want of room has mostly done so within this time. */
  private static final int LAST_MILLIS = 1_000;

  @Override
  public String name() {
    return shortage.word;
  }

  @Override
  public String description() {
    return shortage.text + " " + ANY + "; agents that exit are restarted";
  }

  @Override
  public Turn turn() {
    return shortage.turn;
  }

  @Override
  public Outfit needs() {
    return shortage.needs;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new Full(shortage, cluster, victims, hosts, Victims.voters(cluster));
  }

  record Full(
      Shortage shortage,
      LiveCluster cluster,
      Victims victims,
      List<String> hosts,
      List<String> voters)
      implements Disturbance {
    @Override
    public String kind() {
      return shortage.word + "-" + victims.word();
    }

    @Override
    public Act act() {
      return Act.on("disk-full", hosts);
    }

    @Override
    public Act end() {
      return Act.on("disk-has-room", hosts);
    }

    @Override
    public boolean leavesMajority() {
      return Victims.leaveMajority(voters, hosts);
    }

    @Override
    public List<String> mayEnd() {
      return hosts;
    }

    @Override
    public void strike() {
      fill(true);
    }

    private void fill(boolean full) {
      hosts.forEach(host -> shortage.set(cluster, host, full));
    }

    /** Who has ended of it proves it as well. */
    @Override
    public void prove() {
      for (String host : cluster.alive(hosts)) {
        if (!shortage.holds(cluster, host) && Shortage.runs(cluster, host)) {
          throw new ApiException(ErrorKind.REFUSED, "the agent of " + host + " can still write");
        }
      }
    }

    /** What is lifted next may need all agents, and one that is ending is still there. */
    @Override
    public void lift() {
      fill(false);
      Pause.millis(LAST_MILLIS);
      startEnded(); // not insisted on: a start that fails is the cluster's failure
      awaitMended();
    }

    private void startEnded() {
      List<String> alive = cluster.alive(hosts);
      List<String> ended = hosts.stream().filter(host -> !alive.contains(host)).toList();
      if (!ended.isEmpty()) {
        cluster.start(ended);
      }
    }

    /** Again in the end, for those that another fault had frozen. */
    @Override
    public void awaitMended() {
      Insistence.until("all agents respond after disk space is freed", this::allAnswer);
    }

    private boolean allAnswer() {
      startEnded();
      List<String> frozen = cluster.in(hosts, Set.of(State.FROZEN));
      hosts.stream()
          .filter(host -> !frozen.contains(host))
          .forEach(host -> cluster.client(host).status());
      return true;
    }
  }
}
