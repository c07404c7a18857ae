package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.underlay.ProbeBurst;
import io.weft.simulator.history.Fault;
import java.util.List;
import java.util.random.RandomGenerator;

/** Drops a fraction of some hosts' packets. */
final class LossNemesis implements HostsNemesis {
  private static final int LEAST_PERCENT = 10;
  private static final int MOST_PERCENT = 40;

  /** The number of probe bursts: enough that at least one datagram is almost certainly lost. */
  private static final int BURSTS = 10;

  private static final int LISTEN_MILLIS = 500;

  @Override
  public String name() {
    return "loss";
  }

  @Override
  public String description() {
    return "drop 10 to 40 % of all packets from and to " + ANY;
  }

  @Override
  public Turn turn() {
    return Turn.WIRES;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    int percent = random.nextInt(LEAST_PERCENT, MOST_PERCENT + 1);
    // Where most lose packets each is at risk twice, when it is sent and when it comes.
    int each = victims == Victims.ALL || victims == Victims.MAJORITY ? percent / 2 : percent;
    return new Weather(cluster, victims, hosts, each);
  }

  private record Weather(LiveCluster cluster, Victims victims, List<String> hosts, int percent)
      implements Disturbance {
    @Override
    public String kind() {
      return "loss-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("loss", hosts)
          .with("percent", percent)
          .with("means", "statistic matches of the firewall");
    }

    @Override
    public FaultAction end() {
      return FaultAction.of(new Fault.Heal());
    }

    @Override
    public void strike() {
      hosts.forEach(host -> cluster.lose(host, percent));
    }

    @Override
    public void prove() {
      hosts.forEach(host -> expect(host, true));
    }

    @Override
    public void awaitRecovery() {
      hosts.forEach(host -> expect(host, false));
    }

    private void expect(String victim, boolean lossy) {
      String other =
          cluster.hosts().stream().filter(host -> !host.equals(victim)).findFirst().orElseThrow();
      for (int i = 0; i < BURSTS; i++) {
        ProbeBurst burst =
            ProbeBurst.between(cluster, other, victim, LISTEN_MILLIS, ProbeBurst::isWhole);
        if (!burst.arrivals().isEmpty() && burst.isWhole() != lossy) {
          return;
        }
      }
      throw new ClusterException(
          "'loss' "
              + (lossy ? "did not take effect" : "has not ended")
              + " on the path to "
              + victim);
    }

    @Override
    public void lift() {
      cluster.heal();
    }
  }
}
