package io.weft.simulator.gossip;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.RoundTrip;
import io.weft.gossip.wire.GossipCodec;
import io.weft.simulator.figures.Quantile;
import io.weft.simulator.network.NetworkProfile;
import io.weft.simulator.network.SimNetwork;
import io.weft.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Measures the accuracy of network coordinates. Hosts are placed randomly on a square, with random
 * access latency, jitter and loss.
 */
public final class CoordinatesRun {
  private static final double NANOS_PER_MILLI = 1e6;

  /** Maximum access latency, relative to the square's side. */
  private static final double ACCESS_SHARE = 0.1;

  private static final double LOSS = 0.01;

  /** The number of hosts whose estimates are sampled. */
  private static final int SAMPLED = 10;

  private final World world;
  private final SimNetwork network;
  private final Directory directory;
  private final List<GossipHost> hosts = new ArrayList<>();

  /** Each host's x, y and access latency, in milliseconds of RTT. */
  private final double[][] places;

  private final double jitterMillis;

  /**
   * The result of a run.
   *
   * @param pairs the number of estimates requested
   * @param known the fraction that were available
   * @param medianError the median relative error
   * @param p90Error its 90th percentile
   */
  public record Outcome(long pairs, double known, double medianError, double p90Error) {}

  private CoordinatesRun(long seed, int count, double sideMillis) {
    world = new World(seed);
    NetworkProfile profile = NetworkProfile.site().withLoss(LOSS);
    jitterMillis = (profile.minLatencyNanos() + profile.maxLatencyNanos()) / NANOS_PER_MILLI;
    places = new double[count][];
    RandomGenerator random = world.random().stream("places", -1);
    for (int i = 0; i < count; i++) {
      double access = random.nextDouble() * sideMillis * ACCESS_SHARE;
      places[i] =
          new double[] {random.nextDouble() * sideMillis, random.nextDouble() * sideMillis, access};
    }
    network =
        new SimNetwork(
            world, profile, (from, to) -> (long) (baseRtt(from, to) * NANOS_PER_MILLI / 2));
    directory = new Directory(count, world.random().stream("identity", -1));
    GossipCodec codec = new GossipCodec();
    for (int i = 0; i < count; i++) {
      GossipHost host =
          new GossipHost(world, network, directory, GossipConfig.defaults(), codec, false, i);
      network.attach(host);
      hosts.add(host);
      List<PeerAddress> seeds = List.of(directory.address(i == 0 ? 1 : 0));
      world.at(0, () -> host.start(seeds));
    }
  }

  /**
   * Runs at least three hosts.
   *
   * @param sideMillis the square's side
   */
  public static Outcome run(long seed, int count, double sideMillis, long virtualNanos) {
    CoordinatesRun run = new CoordinatesRun(seed, count, sideMillis);
    run.world.runUntil(virtualNanos);
    return run.outcome();
  }

  /** The RTT without jitter. */
  private double baseRtt(int from, int to) {
    double[] a = places[from];
    double[] b = places[to];
    double x = a[0] - b[0];
    double y = a[1] - b[1];
    return Math.sqrt(x * x + y * y) + a[2] + b[2];
  }

  private Outcome outcome() {
    List<Double> errors = new ArrayList<>();
    long pairs = 0;
    int sampled = Math.min(SAMPLED, hosts.size());
    for (int i = 0; i < sampled; i++) {
      int host = i * hosts.size() / sampled;
      for (int a = 0; a < hosts.size(); a++) {
        for (int b = 0; b < a; b++) {
          if (a != host && b != host) {
            pairs++;
            double truth = baseRtt(a, b) + jitterMillis;
            Optional<RoundTrip> estimate =
                hosts.get(host).roundTrip(directory.id(a), directory.id(b));
            estimate.ifPresent(trip -> errors.add(Math.abs(trip.millis() - truth) / truth));
          }
        }
      }
    }
    errors.sort(null);
    return new Outcome(
        pairs, (double) errors.size() / pairs, quantile(errors, 0.5), quantile(errors, 0.9));
  }

  private static double quantile(List<Double> sorted, double share) {
    return sorted.isEmpty() ? -1 : sorted.get(Quantile.index(sorted.size(), share));
  }
}
