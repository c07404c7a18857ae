package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.LiveCluster.State;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.simulator.history.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Kills, stops or freezes agents. */
final class ProcessNemesis implements HostsNemesis {
  private static final int STORM_KILLS = 3;

  /** The ways to stop an agent. */
  private enum Blow {
    /** SIGKILL, then a restart. */
    KILL("kill -9", true),
    /** SIGTERM, then a restart. */
    STOP("graceful shutdown", true),
    /**
     * Repeated SIGKILL, each time as soon as the restarted agent responds, then a final restart.
     */
    STORM("kill -9, repeated twice as soon as the agent responds,", true),
    /** SIGKILL of the encryptor, which must make its agent exit, then a restart of both. */
    WRECK("kill -9 of the encryptor, which must stop the agent,", true),
    /** SIGKILL with the loss of unsynced writes, then a restart. */
    POWERCUT("power cut, losing unsynced writes,", true),
    /** SIGSTOP, and SIGCONT. */
    PAUSE("freeze", false);

    private final String words;
    private final boolean deadly;

    Blow(String words, boolean deadly) {
      this.words = words;
      this.deadly = deadly;
    }
  }

  private final Blow blow;

  private ProcessNemesis(Blow blow) {
    this.blow = blow;
  }

  static List<Nemesis> all() {
    return Stream.of(Blow.values()).<Nemesis>map(ProcessNemesis::new).toList();
  }

  @Override
  public String name() {
    return blow.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public String description() {
    return blow.words
        + " of "
        + ANY
        + "; "
        + (blow.deadly ? "restarted" : "resumed")
        + " after a random delay";
  }

  @Override
  public ClusterSpec needs() {
    return blow == Blow.POWERCUT ? ClusterSpec.of(ClusterSpec.Part.DISKS) : ClusterSpec.PLAIN;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new Strike(cluster, victims, hosts, Victims.voters(cluster));
  }

  private final class Strike implements Disturbance {
    private final LiveCluster cluster;
    private final Victims victims;
    private final List<String> hosts;
    private final List<String> voters;

    /** The actual victims, since another fault may already have killed some. */
    private List<String> struck = List.of();

    Strike(LiveCluster cluster, Victims victims, List<String> hosts, List<String> voters) {
      this.cluster = cluster;
      this.victims = victims;
      this.hosts = hosts;
      this.voters = voters;
    }

    @Override
    public String kind() {
      return name() + "-" + victims.word();
    }

    @Override
    public FaultAction act() {
      FaultAction act =
          blow.deadly ? FaultAction.of(new Fault.Crash(hosts)) : FaultAction.on("pause", hosts);
      return blow == Blow.POWERCUT ? act.with("means", "ext4-shutdown") : act;
    }

    @Override
    public FaultAction end() {
      return blow.deadly
          ? FaultAction.of(new Fault.Restart(hosts))
          : FaultAction.on("resume", hosts);
    }

    @Override
    public boolean leavesMajority() {
      return Victims.leaveMajority(voters, hosts);
    }

    @Override
    public List<String> mayEnd() {
      return blow.deadly ? hosts : List.of();
    }

    @Override
    public void strike() {
      struck = cluster.alive(hosts);
      if (struck.isEmpty() && blow != Blow.POWERCUT) {
        return;
      }
      switch (blow) {
        case KILL, STORM -> cluster.kill(struck);
        case POWERCUT -> cluster.cutPower(hosts); // disks and encryptors are there without an agent
        case WRECK -> wreck();
        case STOP -> StuckException.unlessDone(() -> cluster.terminate(struck));
        case PAUSE -> cluster.freeze(struck);
      }
    }

    /**
     * Kills each target's encryptor. Kills the agent instead if it is frozen or has no encryptor.
     */
    private void wreck() {
      List<String> others = new ArrayList<>(struck);
      for (String host : cluster.in(struck, Set.of(State.RUNNING))) {
        cluster
            .encryptor(host)
            .ifPresent(process -> {
              cluster.kill(host, process);
              others.remove(host);
            });
      }
      if (!others.isEmpty()) {
        cluster.kill(others);
      }
      Retry.until(
          "the agents of " + String.join(", ", struck) + " exit after losing their encryptors",
          () -> cluster.alive(struck).isEmpty());
    }

    @Override
    public void prove() {
      expect(blow.deadly ? State.DEAD : State.FROZEN);
    }

    @Override
    public void lift() {
      if (struck.isEmpty()) {
        return;
      }
      if (blow.deadly) {
        for (int kills = 1; blow == Blow.STORM && kills < STORM_KILLS; kills++) {
          cluster.start(struck);
          cluster.kill(struck);
        }
        cluster.start(struck);
      } else {
        cluster.thaw(struck);
      }
      expect(State.RUNNING);
    }

    private void expect(State wanted) {
      List<State> states = cluster.states();
      for (String host : struck) {
        State state = states.get(cluster.hosts().indexOf(host));
        if (state != wanted) {
          throw new ApiException(
              ErrorKind.REFUSED,
              "the fault did not take effect: the agent of %s should be %s but is %s"
                  .formatted(host, wanted, state));
        }
      }
    }
  }
}
