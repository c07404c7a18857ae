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
 * Damages what one host's registry has on disk, while its agent is dead. Only of one at a time:
 * what a majority has lost nobody can give back.
 */
record DamageNemesis(FileDamage damage) implements Nemesis {
  @Override
  public String name() {
    return damage.word();
  }

  @Override
  public String description() {
    return "kill -9 of one host or the leader, and "
        + (damage == FileDamage.BITROT ? "a bit flipped in" : "the end cut off one of")
        + " its registry's files";
  }

  @Override
  public List<String> targets() {
    return Victims.words(List.of(Victims.ONE, Victims.LEADER));
  }

  @Override
  public Disturbance draw(LiveCluster cluster, String target, RandomGenerator random) {
    // Only who votes has files to lose, and the leader says who that is.
    String leader = Victims.leader(cluster);
    int voters = reachable(cluster, leader);
    List<String> others = Victims.voters(cluster);
    boolean first = Victims.named(target) == Victims.LEADER;
    String victim = first ? leader : Victims.some(others, 1, random).getFirst();
    return new Rot(cluster, victim, voters, damage, random.nextLong());
  }

  /** How many vote and are alive. */
  private static int reachable(LiveCluster cluster, String asked) {
    return (int)
        cluster.client(asked).voters().voters().stream().filter(VoterView::reachable).count();
  }

  private record Rot(LiveCluster cluster, String host, int voters, FileDamage damage, long seed)
      implements Disturbance {
    @Override
    public String kind() {
      return damage.word();
    }

    @Override
    public Act act() {
      return Act.on(damage.word(), List.of(host));
    }

    @Override
    public Act end() {
      return Act.of(new Fault.Restart(List.of(host)));
    }

    @Override
    public boolean leavesMajority() {
      return true;
    }

    @Override
    public void strike() {
      cluster.kill(List.of(host));
    }

    /** The damage is done only now: that another write takes its place cannot be. */
    @Override
    public void prove() {
      try {
        damage.strike(cluster.data(host).resolve("raft"), new SplittableRandom(seed));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void lift() {
      cluster.start(List.of(host));
    }

    /** It joins the voters anew: until then no other may be lost. */
    @Override
    public void awaitMended() {
      Insistence.until(
          "all hosts vote again since a file was damaged on " + host,
          () -> Victims.isVoter(cluster, host) && reachable(cluster, host) >= voters);
    }
  }
}
