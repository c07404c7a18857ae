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
 * Damages what voters' registries have on disk, while their agents are dead. Of a minority at most:
 * what a majority has lost nobody can give back.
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
    // Only who votes has files to lose, and the leader says who that is.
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

  /** How many vote and are alive. */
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
    public Act act() {
      return Act.on(damage.word(), hosts);
    }

    @Override
    public Act end() {
      return Act.of(new Fault.Restart(hosts));
    }

    @Override
    public boolean leavesMajority() {
      return true;
    }

    @Override
    public List<String> mayEnd() {
      return hosts;
    }

    @Override
    public void strike() {
      cluster.kill(hosts);
    }

    /** The damage is done only now: that another write takes its place cannot be. */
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

    /** They join the voters anew: until then no other may be lost. */
    @Override
    public void awaitMended() {
      for (String host : hosts) {
        Insistence.until(
            "all hosts are voters again after a file was damaged on " + host,
            () -> Victims.isVoter(cluster, host) && reachable(cluster, host) >= voters);
      }
    }
  }
}
