package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.view.VoterView;
import io.weft.simulator.history.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Corrupts the registry files of stopped voters. It targets at most a minority, since data that a
 * quorum loses is unrecoverable.
 */
record DamageNemesis(FileDamage damage) implements Nemesis {
  @Override
  public String name() {
    return damage.word();
  }

  @Override
  public String description() {
    return "kill -9 of one host, the leader or a minority, and "
        + (damage == FileDamage.BITROT ? "a bit flipped in" : "the end cut off one of")
        + " the registry's files";
  }

  @Override
  public List<String> targets() {
    return Victims.words(List.of(Victims.ONE, Victims.LEADER, Victims.MINORITY));
  }

  @Override
  public boolean losesLogs() {
    return true;
  }

  @Override
  public Disturbance draw(LiveCluster cluster, String target, RandomGenerator random) {
    // Only voters have these files, and the leader knows the voters.
    String leader = Victims.leader(cluster);
    int voters = reachable(cluster, leader);
    Victims victims = Victims.named(target);
    int count = victims == Victims.MINORITY ? Math.max(1, (voters - 1) / 2) : 1;
    List<String> hosts =
        victims == Victims.LEADER
            ? List.of(leader)
            : Victims.some(Victims.voters(cluster), count, random);
    return new Rot(cluster, hosts, voters, damage, random.nextLong());
  }

  /** The number of reachable voters, as the given host sees them. */
  private static int reachable(LiveCluster cluster, String asked) {
    return (int)
        cluster.client(asked).voters().voters().stream().filter(VoterView::reachable).count();
  }

  private record Rot(
      LiveCluster cluster, List<String> hosts, int voters, FileDamage damage, long seed)
      implements Disturbance {
    @Override
    public String kind() {
      return damage.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on(damage.word(), hosts);
    }

    @Override
    public FaultAction end() {
      return FaultAction.of(new Fault.Restart(hosts));
    }

    @Override
    public List<String> mayEnd() {
      return hosts;
    }

    @Override
    public void strike() {
      cluster.kill(hosts);
    }

    /**
     * Corrupts the files. This waits until the agents have stopped, so that no write can undo the
     * damage.
     */
    @Override
    public void prove() {
      try {
        SplittableRandom random = new SplittableRandom(seed);
        for (String host : hosts) {
          damage.strike(cluster.data(host).resolve("raft"), random);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void lift() {
      cluster.start(hosts);
    }

    /**
     * Waits until the damaged hosts are voters again, since no other voter may be lost before then.
     */
    @Override
    public void awaitRecovery() {
      for (String host : hosts) {
        Retry.until(
            "all hosts are voters again after a file was damaged on " + host,
            () -> Victims.isVoter(cluster, host) && reachable(cluster, host) >= voters);
      }
    }
  }
}
