package io.weft.simulator.scenario;

import io.weft.simulator.world.RandomStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates the {@code random} scenario from a seed: size, settings, network, workload and faults.
 * Each seed omits some fault kinds so that they cannot mask others (swarm testing, Groce et al.,
 * 2012).
 */
final class Swarm {
  static final String NAME = "random";

  private static final int MIN_HOSTS = 2;
  private static final int FEW_HOSTS = 5;
  private static final int MAX_HOSTS = 9;
  private static final long SECOND = 1_000;
  static final long FIRST_FAULT_MILLIS = 8 * SECOND;
  private static final int PER_CENT = 100;
  private static final int PER_MILLE = 1_000;

  /** Keeps the linearizability check fast. */
  private static final long MAX_CALLS = 400;

  private static final List<String> NETWORK_NAMES = List.of("blue", "green", "red");

  private final Draw size;
  private final Draw net;
  private final Draw users;
  private final Draw nemesis;
  private final Draw keys;
  private final Draw tunnels;
  private final Draw contenders;
  private final Draw operators;
  private final Draw movers;
  private final long seed;

  private Swarm(long seed) {
    RandomStreams streams = new RandomStreams(seed);
    this.seed = seed;
    this.size = new Draw(streams.stream("swarm-size", -1));
    this.net = new Draw(streams.stream("swarm-network", -1));
    this.users = new Draw(streams.stream("swarm-users", -1));
    this.nemesis = new Draw(streams.stream("swarm-faults", -1));
    this.keys = new Draw(streams.stream("swarm-keys", -1));
    this.tunnels = new Draw(streams.stream("swarm-tunnels", -1));
    this.contenders = new Draw(streams.stream("swarm-rivals", -1));
    this.operators = new Draw(streams.stream("swarm-operators", -1));
    this.movers = new Draw(streams.stream("swarm-movers", -1));
  }

  static Scenario of(long seed) {
    Scenario flat =
        withOneLossOnly(SwarmOutages.addTo(Expansion.of(new Swarm(seed).scenario(), seed)));
    Scenario featured =
        SwarmWorkers.addTo(SwarmFeatures.addTo(SwarmTopology.addTo(withAFixedAddress(flat))));
    return SwarmDrivers.addTo(
        SwarmSlowdowns.addTo(SwarmChanges.addTo(featured, flat.durationMillis())));
  }

  /**
   * Directs host removals at the host that is already lost, if any. Two permanent losses could
   * leave three voters without a quorum.
   */
  private static Scenario withOneLossOnly(Scenario scenario) {
    Optional<Integer> lost = lostHost(scenario);
    return lost.isEmpty()
        ? scenario
        : scenario.withWorkload(
            scenario.workload().stream()
                .map(work ->
                    work instanceof Work.RemoveHost remove
                        ? new Work.RemoveHost(remove.atMillis(), lost.get())
                        : work)
                .toList());
  }

  /** The host that a fault takes out of the cluster, if any. */
  static Optional<Integer> lostHost(Scenario scenario) {
    return scenario.faults().stream()
        .filter(fault ->
            switch (fault.kind()) {
              case WIPE, CORRUPT_FILE, LEAVE -> true;
              case CRASH -> fault.forMillis() == 0;
              default -> false;
            })
        .flatMap(fault -> fault.hosts().stream())
        .findFirst();
  }

  /**
   * Cancels the last mover's address changes unless a host that stays in the cluster keeps its
   * address, which meets the precondition of INV-MEM-5. Partitioned hosts find each other through
   * that one, and nobody dials a removed host.
   */
  private static Scenario withAFixedAddress(Scenario scenario) {
    List<Integer> fixed = new ArrayList<>();
    scenario.hosts().forEach(host -> fixed.add(host.number()));
    for (Work work : scenario.workload()) {
      if (work instanceof Work.RemoveHost remove) {
        fixed.removeIf(host -> host == remove.host());
      }
    }
    for (FaultSpec fault : scenario.faults()) {
      if (fault.kind() == FaultKind.CRASH && fault.forMillis() == 0) {
        fixed.removeAll(fault.hosts());
      }
    }
    List<FaultSpec> kept = new ArrayList<>();
    for (FaultSpec fault : scenario.faults()) {
      if (fault.kind() != FaultKind.ADDRESS) {
        kept.add(fault);
      } else if (!fixed.equals(fault.hosts())) {
        fixed.removeAll(fault.hosts());
        kept.add(fault);
      }
    }
    return scenario.withFaults(kept);
  }

  private Scenario scenario() {
    SortedMap<String, String> config = SwarmSettings.of(seed);
    int count = size.whole(MIN_HOSTS, SwarmSettings.isCostly(config) ? FEW_HOSTS : MAX_HOSTS);
    boolean regions = size.chance(0.3);
    List<ScenarioHost> hosts =
        IntStream.rangeClosed(1, count)
            .mapToObj(n ->
                regions
                    ? new ScenarioHost(n, "h" + n, n % 2 == 0 ? "us" : "eu", new TreeMap<>(), 1)
                    : ScenarioHost.plain(n))
            .toList();
    long faultsEnd = FIRST_FAULT_MILLIS + size.stepped(20 * SECOND, 90 * SECOND, SECOND);
    long duration = faultsEnd + size.stepped(0, 20 * SECOND, SECOND);
    NetworkSpec network = network();
    List<LinkSpec> links = regions ? List.of(between(network)) : List.of();
    return new Scenario(
        NAME,
        seed,
        duration,
        hosts,
        network,
        links,
        List.of(),
        config,
        workload(duration, count),
        List.of(faults(faultsEnd)),
        new Expect(TimeBounds.of(config, count).convergenceMillis(), new TreeSet<>(), List.of()));
  }

  private NetworkSpec network() {
    long median = net.one(List.of(100L, 200L, 500L, 1_000L, 2_000L, 5_000L, 10_000L));
    long p99 = median * net.one(List.of(2, 4, 10));
    return new NetworkSpec(
        median,
        p99,
        net.chance(0.5) ? 0 : net.whole(1, 30) / (double) PER_MILLE,
        net.chance(0.5) ? 0 : net.whole(1, 20) / (double) PER_MILLE,
        net.chance(0.5) ? 0 : net.whole(1, 5) / (double) PER_CENT,
        net.chance(0.7) ? 0 : net.one(List.of(100_000_000L, 1_000_000_000L)),
        net.one(List.of(1_400, 1_500, 1_500, 9_000)));
  }

  private LinkSpec between(NetworkSpec base) {
    long median = net.one(List.of(20_000L, 40_000L, 80_000L));
    return new LinkSpec(
        "eu",
        "us",
        false,
        new NetworkSpec(
            median,
            median * 2,
            base.loss(),
            base.duplicate(),
            base.reorder(),
            base.bandwidthBitsPerSecond(),
            base.mtu()));
  }

  private List<Work> workload(long duration, int hosts) {
    List<Work> work = new ArrayList<>();
    int networks = users.whole(1, NETWORK_NAMES.size());
    for (int i = 0; i < networks; i++) {
      String name = NETWORK_NAMES.get(i);
      long at = users.stepped(2 * SECOND, 10 * SECOND, 100);
      // The smallest subnets have barely one block per host.
      String subnet = "10." + (32 + i) + ".0.0/" + users.one(List.of(16, 20, 22));
      work.add(new Work.CreateNetwork(at, name, subnet));
      work.add(new Work.Attach(at + SECOND, name, users.whole(1, 3), List.of()));
      if (users.chance(0.6)) {
        long every = users.stepped(SECOND, 8 * SECOND, 500);
        double fraction = users.whole(5, 50) / (double) PER_CENT;
        work.add(new Work.Churn(at + 2 * SECOND, every, duration, name, fraction));
      }
    }
    if (keys.chance(0.4)) {
      work.add(new Work.RotateGossipKey(keys.stepped(2 * SECOND, duration, 100)));
    }
    for (int more = tunnels.chance(0.4) ? tunnels.whole(1, 3) : 0; more > 0; more--) {
      work.add(new Work.RotateTunnelKeys(tunnels.stepped(2 * SECOND, duration, 100)));
    }
    if (contenders.chance(0.3)) {
      work.add(contenders(duration));
    }
    if (movers.chance(0.3)) {
      work.addAll(movers(duration));
    }
    if (operators.chance(0.3)) {
      long at = operators.stepped(FIRST_FAULT_MILLIS, duration, 100);
      work.add(new Work.RemoveHost(at, operators.whole(1, hosts)));
    }
    if (operators.chance(0.3)) {
      long at = operators.stepped(2 * SECOND, duration, 100);
      int count = operators.one(List.of(0, 1, 3, 5, 7));
      long replaceAfter = operators.one(List.of(20 * SECOND, 600 * SECOND));
      work.add(new Work.SetVoters(at, List.of(), count, replaceAfter));
    }
    work.sort(java.util.Comparator.comparingLong(Work::atMillis));
    return work;
  }

  /**
   * Generates contending clients. Their concurrency and rate are limited, because all operations on
   * a name are checked together.
   */
  private Work contenders(long duration) {
    int count = contenders.whole(2, 4);
    long at = contenders.stepped(2 * SECOND, 8 * SECOND, 100);
    long minPause = Math.ceilDiv(count * (duration - at), MAX_CALLS);
    return new Work.Contend(
        at, minPause + contenders.stepped(0, SECOND, 100), duration, contenders.whole(1, 3), count);
  }

  /** A network whose reserved addresses go from host to host. */
  private List<Work> movers(long duration) {
    long at = movers.stepped(2 * SECOND, 8 * SECOND, 100);
    long every = movers.stepped(500, 5 * SECOND, 100);
    return List.of(
        new Work.CreateNetwork(at, "gold", "10.40.0.0/20", "10.40.15.0/24"),
        new Work.Move(at + SECOND, every, duration, "gold", movers.whole(1, 4)));
  }

  private FaultSpec faults(long end) {
    List<RandomKind> kinds =
        Stream.of(RandomKind.values()).filter(_ -> nemesis.chance(0.4)).toList();
    if (kinds.isEmpty()) {
      kinds = List.of(RandomKind.PARTITION, RandomKind.CRASH);
    }
    SortedSet<RandomKind> sorted = new TreeSet<>(kinds);
    return new FaultSpec(
        FIRST_FAULT_MILLIS,
        end - FIRST_FAULT_MILLIS,
        new Effect.Random(List.copyOf(sorted), nemesis.stepped(SECOND, 15 * SECOND, 500)));
  }
}
