package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.underlay.Netem;
import io.weft.chaos.underlay.ProbeBurst;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Drops, duplicates, delays and reorders some hosts' packets with netem (design/chaos.md). */
final class NetemNemesis implements HostsNemesis {
  /**
   * The probe burst limit. Most bursts show each effect, so its absence from this many is
   * significant.
   */
  private static final int BURSTS = 20;

  private static final int SLACK_MILLIS = 300;

  @Override
  public String name() {
    return "netem";
  }

  @Override
  public String description() {
    return "use netem to drop, duplicate, delay and reorder the packets of " + ANY;
  }

  @Override
  public List<String> needsOfMachine() {
    return List.of("iproute2", "a kernel with netem");
  }

  /** Returns false, because some kernels lack netem. */
  @Override
  public boolean worksAnywhere() {
    return false;
  }

  @Override
  public Turn turn() {
    return Turn.WIRES;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new BadWire(cluster, victims, hosts, new Netem(random.nextInt(20, 81)));
  }

  private static final class BadWire extends WireFault {
    private final Netem netem;

    BadWire(LiveCluster cluster, Victims victims, List<String> hosts, Netem netem) {
      super("netem", cluster, victims, hosts, netem.millis(), "netem");
      this.netem = netem;
    }

    @Override
    public void strike() {
      hosts.forEach(host -> netem.putOn(cluster.network(host)));
    }

    @Override
    public void prove() {
      for (String host : hosts) {
        Set<Netem.Mark> unseen = EnumSet.allOf(Netem.Mark.class);
        for (int i = 0; i < BURSTS && !unseen.isEmpty(); i++) {
          unseen.removeAll(marks(host));
        }
        if (!unseen.isEmpty()) {
          throw new ClusterException("'netem' did not take effect at " + host + ": no " + unseen);
        }
      }
    }

    @Override
    public void lift() {
      hosts.forEach(host -> Netem.takeOff(cluster.network(host)));
    }

    /**
     * Verifies recovery after all faults are healed, since others cause similar symptoms. A
     * remaining delay may come from this machine itself.
     */
    @Override
    public void awaitRecovery() {
      for (String host : hosts) {
        for (int i = 1; !Set.of(Netem.Mark.DELAY).containsAll(marks(host)); i++) {
          if (i == BURSTS) {
            throw new ClusterException("'netem' has not ended at " + host);
          }
        }
      }
    }

    private Set<Netem.Mark> marks(String host) {
      return netem.marks(
          ProbeBurst.between(
              cluster, host, partner(host), netem.millis() + SLACK_MILLIS, _ -> false));
    }
  }
}
