package io.weft.simulator.gossip;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.Known;
import io.weft.gossip.wire.GossipCodec;
import io.weft.simulator.network.NetworkProfile;
import io.weft.simulator.network.SimNetwork;
import io.weft.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Runs gossip on thousands of hosts without invariant checks, to measure scaling and dissemination.
 */
public final class GossipCrowd {
  /** Hosts start one after the other within this time. */
  private static final long START_SPREAD_NANOS = 10_000_000_000L;

  /** The number of hosts whose final views are sampled. */
  private static final int SAMPLED = 20;

  /** Log2 of the codec's cache slots per host; fewer would cause thrashing. */
  private static final int CODEC_BITS_PER_HOST = 5;

  private final World world;
  private final SimNetwork network;
  private final List<GossipHost> hosts = new ArrayList<>();

  /**
   * The result of a run.
   *
   * @param unknown the fraction of the sampled views' entries that are missing or not alive
   */
  public record Outcome(
      String traceHash, long events, long datagrams, long datagramBytes, double unknown) {}

  /**
   * Creates hosts that link only to their seeds.
   *
   * @param known the number of peers that each knows initially; with 0, starts are staggered
   */
  public GossipCrowd(long seed, int count, GossipConfig config, NetworkProfile profile, int known) {
    world = new World(seed);
    network = new SimNetwork(world, profile);
    Directory directory = new Directory(count, world.random().stream("identity", -1));
    var starts = world.random().stream("start", -1);
    GossipCodec codec =
        new GossipCodec(Integer.SIZE - Integer.numberOfLeadingZeros(count) + CODEC_BITS_PER_HOST);
    for (int i = 0; i < count; i++) {
      GossipHost host = new GossipHost(world, network, directory, config, codec, false, i);
      network.attach(host);
      hosts.add(host);
      // Several seeds, as in a real deployment.
      List<PeerAddress> seeds = new ArrayList<>();
      for (int j = 0; j < Math.min(3, count); j++) {
        if (j != i) {
          seeds.add(directory.address(j));
        }
      }
      if (known == 0) {
        world.at(starts.nextLong(START_SPREAD_NANOS), () -> host.start(seeds));
      } else {
        host.boot();
        world.at(0, () -> host.join(seeds));
      }
    }
    List<Known> all = known == 0 ? List.of() : hosts.stream().map(GossipHost::known).toList();
    for (int i = 0; known > 0 && i < count; i++) {
      hosts.get(i).assume(known >= count ? all : some(all, known, i));
    }
  }

  private List<Known> some(List<Known> all, int known, int host) {
    RandomGenerator random = world.random().stream("known", host);
    List<Known> some = new ArrayList<>();
    for (int i = 0; i < known; i++) {
      some.add(all.get(random.nextInt(all.size())));
    }
    return some;
  }

  /** Runs from a cold start, in which hosts know only their seeds. */
  public static Outcome run(
      long seed, int count, GossipConfig config, NetworkProfile profile, long virtualNanos) {
    GossipCrowd crowd = new GossipCrowd(seed, count, config, profile, 0);
    crowd.runUntil(virtualNanos);
    return crowd.outcome();
  }

  public void observe(CrowdObserver observer) {
    hosts.forEach(host -> host.observe(observer));
  }

  /** Crashes a host, numbered from 1. */
  public void kill(int host) {
    hosts.get(host - 1).crash();
  }

  /** Partitions the first {@code upTo} hosts from the rest; 0 heals. */
  public void cut(int upTo) {
    boolean[][] blocked = new boolean[hosts.size()][hosts.size()];
    for (int from = 0; from < blocked.length; from++) {
      for (int to = 0; to < blocked.length; to++) {
        blocked[from][to] = from < upTo != to < upTo;
      }
    }
    network.block(blocked);
  }

  public void runUntil(long virtualNanos) {
    world.runUntil(virtualNanos);
  }

  public Outcome outcome() {
    long known = 0;
    int sampled = Math.min(SAMPLED, hosts.size());
    for (int i = 0; i < sampled; i++) {
      for (Member member : hosts.get(i * hosts.size() / sampled).members()) {
        known += member.state() == MemberState.ALIVE ? 1 : 0;
      }
    }
    return new Outcome(
        world.trace().hex(),
        world.events(),
        network.datagramsSent(),
        network.datagramBytes(),
        1 - (double) known / ((long) sampled * hosts.size()));
  }
}
