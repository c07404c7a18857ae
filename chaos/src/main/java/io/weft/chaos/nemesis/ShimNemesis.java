package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.underlay.Mischief;
import io.weft.chaos.underlay.Shim;
import io.weft.chaos.underlay.Volley;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Has the packets of some hosts come late, out of order, twice, or again when they are old. */
record ShimNemesis(Mischief mischief) implements HostsNemesis {
  /** A busy machine may spoil a volley, but not so many. */
  private static final int VOLLEYS = 10;

  /** What all other shims may add to a datagram's way; more with each volley, for a backlog. */
  private static final int SLACK_MILLIS = 300;

  @Override
  public String name() {
    return mischief.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public String description() {
    return switch (mischief) {
          case DELAY -> "add 50 to 150 ms of delay to all packets to";
          case REORDER -> "reorder a third of the packets to";
          case DUPLICATE -> "duplicate a third of the packets of";
          case REPLAY -> "replay, after one second and again after healing, the datagrams of";
        }
        + " "
        + ANY;
  }

  @Override
  public List<String> needsOfMachine() {
    return List.of("iptables", "xt_NFQUEUE", "xt_policy");
  }

  @Override
  public Turn turn() {
    return Turn.WIRES;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    int millis =
        switch (mischief) {
          case DELAY -> random.nextInt(50, 151);
          case REORDER, DUPLICATE -> random.nextInt(10, 41);
          case REPLAY -> random.nextInt(800, 1_201);
        };
    return new Meddling(cluster, victims, hosts, millis, random.nextLong());
  }

  private final class Meddling extends WireFault {
    private final int millis;
    private final SplittableRandom random;
    private final List<Shim> shims = new ArrayList<>();

    Meddling(LiveCluster cluster, Victims victims, List<String> hosts, int millis, long seed) {
      super(name(), cluster, victims, hosts, millis, Shim.MEANS);
      this.millis = millis;
      this.random = new SplittableRandom(seed);
    }

    @Override
    public void strike() {
      hosts.forEach(
          host -> shims.add(new Shim(cluster.network(host), mischief, millis, random.split())));
    }

    @Override
    public void prove() {
      hosts.forEach(host -> expect(host, true));
    }

    @Override
    public void lift() {
      Shim.closeAll(shims);
    }

    /** Only now: one shim leaves marks like those of another. */
    @Override
    public void awaitMended() {
      hosts.forEach(host -> expect(host, false));
    }

    private void expect(String host, boolean disturbed) {
      String other = partner(host);
      String from = mischief.copies() ? host : other;
      String to = mischief.copies() ? other : host;
      for (int i = 0; i < VOLLEYS; i++) {
        int listenMillis = millis + SLACK_MILLIS * (1 + i * i);
        Volley volley =
            Volley.between(cluster, from, to, listenMillis, sofar -> sofar.shows(mischief, millis));
        if (!volley.arrivals().isEmpty() && volley.shows(mischief, millis) == disturbed) {
          return;
        }
      }
      throw new ClusterException(
          "'%s' %s between %s and %s"
              .formatted(name(), disturbed ? "did not take effect" : "has not ended", from, to));
    }
  }
}
