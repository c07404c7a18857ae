package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.underlay.Impairment;
import io.weft.chaos.underlay.ProbeBurst;
import io.weft.chaos.underlay.Shim;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Delays, reorders, duplicates or replays some hosts' packets. */
record ShimNemesis(Impairment impairment) implements HostsNemesis {
  /** The probe burst limit. Machine load may distort one burst, but not this many. */
  private static final int BURSTS = 10;

  /** The delay that other shims may add. It grows with each burst, to allow for a backlog. */
  private static final int SLACK_MILLIS = 300;

  @Override
  public String name() {
    return impairment.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public String description() {
    return switch (impairment) {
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
        switch (impairment) {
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
          host -> shims.add(new Shim(cluster.network(host), impairment, millis, random.split())));
    }

    @Override
    public void prove() {
      hosts.forEach(host -> expect(host, true));
    }

    @Override
    public void lift() {
      Shim.closeAll(shims);
    }

    /** Verifies recovery after all faults are healed, since shims cause similar symptoms. */
    @Override
    public void awaitRecovery() {
      hosts.forEach(host -> expect(host, false));
    }

    private void expect(String host, boolean disturbed) {
      String other = partner(host);
      String from = impairment.copies() ? host : other;
      String to = impairment.copies() ? other : host;
      for (int i = 0; i < BURSTS; i++) {
        int listenMillis = millis + SLACK_MILLIS * (1 + i * i);
        ProbeBurst burst =
            ProbeBurst.between(
                cluster, from, to, listenMillis, sofar -> sofar.shows(impairment, millis));
        if (!burst.arrivals().isEmpty() && burst.shows(impairment, millis) == disturbed) {
          return;
        }
      }
      throw new ClusterException(
          "'%s' %s between %s and %s"
              .formatted(name(), disturbed ? "did not take effect" : "has not ended", from, to));
    }
  }
}
