package io.weft.simulator.fleet.run;

import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.Violation;
import io.weft.simulator.fleet.checks.Convergence;
import io.weft.simulator.fleet.checks.Measures;
import io.weft.simulator.fleet.model.CpuQuota;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.Cuts;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a large cluster through the phases of {@code bench/simulation/scale}, with the checks of a
 * {@link FleetRun}. A scenario fixes its times in advance; here a phase begins as soon as the
 * previous one has ended, so that no time is spent on waiting. From the first fault on, each agent
 * has half a core.
 */
public final class ScaleRun {
  private static final long SECOND = 1_000_000_000L;
  private static final long PARTITION_MILLIS = 60_000;
  private static final double CORES_PER_AGENT = 0.5;

  /** INV-LOAD-2: the busiest host's work in a heal is at most this multiple of the mean. */
  static final double MAX_HEAL_RATIO = 3;

  /** The tunnels that the checks opened expire within this time, and then their links. */
  private static final long EXPIRY_NANOS = 60 * SECOND;

  /** Gossip still repeats updates after convergence, and a late one could undo it. */
  private static final long AFTERMATH_NANOS = 10 * SECOND;

  /** The phases, in the order in which they must run. */
  public enum Phase {
    /** The hosts join and attach their endpoints. */
    FORM,
    IDLE,
    /** A tenth of the hosts lose power permanently. None is a voter, so the quorum survives. */
    CRASH,
    /** The cluster is split in half for a minute. */
    PARTITION,
    HEAL
  }

  private final FleetRun run;
  private final Fleet fleet;
  private final List<Violation> damage = new ArrayList<>();
  private PhaseMeter meter;
  private @Nullable DirectTunnels tunnels;

  /** {@code progress} receives the virtual time in nanoseconds, several times a virtual second. */
  public ScaleRun(int hosts, int hostsPerNetwork, long seed, LongConsumer progress) {
    run = new FleetRun(ScaleScenario.of(hosts, hostsPerNetwork), seed, new Observer(progress));
    fleet = run.fleet;
    meter = new PhaseMeter(fleet, (_, _) -> false);
  }

  /** A violation ends the run, and leaves its phase's figures incomplete. */
  public List<Violation> violations() {
    return fleet.findings().violations();
  }

  /** False failures, lost frames and an uneven heal. These do not end the run. */
  public List<Violation> damage() {
    return List.copyOf(damage);
  }

  /** Describes the last phase's work by role and message type. */
  public List<String> attribution() {
    return meter.attribution();
  }

  /** Runs a phase and returns its figures. */
  public SortedMap<String, Double> run(Phase phase) {
    Measures measures = run.monitor.measures();
    double falseBefore = measures.rates().getOrDefault(Measures.FALSE_POSITIVES, 0.0);
    long sentBefore = tunnels == null ? 0 : tunnels.sent();
    long lostBefore = tunnels == null ? 0 : tunnels.lost();
    meter = new PhaseMeter(fleet, (_, _) -> false);
    switch (phase) {
      case FORM -> form();
      case IDLE -> measures.idle(() -> runFor(FleetRun.IDLE_NANOS));
      case CRASH -> crash();
      case PARTITION -> partition();
      case HEAL -> heal();
    }
    SortedMap<String, Double> rates = measures.rates();
    SortedMap<String, Double> figures = meter.figures();
    double falseFailures = rates.getOrDefault(Measures.FALSE_POSITIVES, 0.0) - falseBefore;
    figures.put(Measures.FALSE_POSITIVES, falseFailures);
    if (falseFailures > 0) {
      damaged(
          "false-failure", phase, (long) falseFailures + " reports of a reachable host's failure");
    }
    if (tunnels != null) {
      long lost = tunnels.lost() - lostBefore;
      figures.put("frames-sent", (double) (tunnels.sent() - sentBefore));
      figures.put("frames-lost", (double) lost);
      if (lost > 0) {
        damaged(
            "frame-lost", phase, lost + " frames lost; the run's first: " + tunnels.firstLoss());
      }
    }
    if (phase == Phase.HEAL && violations().isEmpty()) {
      unevenLoad(figures, MAX_HEAL_RATIO).ifPresent(detail -> damaged("INV-LOAD-2", phase, detail));
    }
    if (phase == Phase.IDLE) {
      rates.keySet().removeIf(name -> !name.startsWith("idle-"));
      figures.putAll(rates);
    } else if ((phase == Phase.CRASH || phase == Phase.HEAL) && violations().isEmpty()) {
      figures.put(Measures.CONVERGENCE, Objects.requireNonNull(rates.get(Measures.CONVERGENCE)));
    }
    return figures;
  }

  /** Checks INV-LOAD-2 on a heal's figures, for the busiest second and for the total. */
  static Optional<String> unevenLoad(Map<String, Double> figures, double ratio) {
    for (String figure : List.of("peak-millicores", "work-millis")) {
      double max = Objects.requireNonNull(figures.get(figure + "-max"));
      double mean = Objects.requireNonNull(figures.get(figure + "-mean"));
      if (max > ratio * mean) {
        return Optional.of(
            "%s is %d on the busiest host, against a mean of %d"
                .formatted(figure, Math.round(max), Math.round(mean)));
      }
    }
    return Optional.empty();
  }

  private void damaged(String kind, Phase phase, String detail) {
    damage.add(new Violation(kind, fleet.world().nowNanos(), phase + ": " + detail));
  }

  private void form() {
    run.schedule();
    run.looking(FleetHost.millis(fleet.scenario().workEndMillis()));
    EndpointClients clients = run.workload.endpoints;
    for (long waited = 0; clients.pending() > 0 && waited < run.bound(); waited += SECOND) {
      runFor(SECOND);
    }
    if (clients.pending() > 0 && violations().isEmpty()) {
      fleet
          .findings()
          .violated("not-served", null, clients.pending() + " endpoints were never attached");
    }
    run.workload.end();
    settle();
    run.addresses.check();
    runFor(EXPIRY_NANOS);
  }

  private void crash() {
    List<NodeId> voters = run.monitor.truth().view().wantedVoters();
    List<FleetHost> others =
        fleet.hosts().stream().filter(host -> !voters.contains(host.identity())).toList();
    int count = fleet.hosts().size() / 10;
    SortedSet<Integer> victims = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      victims.add(others.get(i * others.size() / count).number);
    }
    openTunnels(victims);
    fleet.hosts().forEach(host -> host.cpu().limit(new CpuQuota(CORES_PER_AGENT), true));
    inject(
        new FaultSpec(nowMillis(), 0, List.copyOf(victims), new Effect.Crash(true, false)),
        (observer, peer) -> !victims.contains(observer) && victims.contains(peer));
    run.converge(Convergence.Extent.ALL, true);
  }

  private void openTunnels(SortedSet<Integer> victims) {
    DirectTunnels opening =
        new DirectTunnels(
            fleet,
            run.monitor.ways(),
            (one, other) ->
                !victims.contains(one)
                    && !victims.contains(other)
                    && (one <= half()) == (other <= half()));
    for (long waited = 0; !opening.open() && waited < run.bound(); waited += SECOND) {
      runFor(SECOND);
    }
    tunnels = opening;
  }

  /** The number of hosts on the first side of the partition. */
  private int half() {
    return Math.ceilDiv(fleet.hosts().size(), 2);
  }

  private void partition() {
    var halves = ScaleScenario.groups(1, fleet.hosts().size(), half());
    var fault = new FaultSpec(nowMillis(), PARTITION_MILLIS, new Effect.Partition(halves, false));
    inject(fault, Cuts.of(fault, fleet.scenario().hosts()));
    run.looking(FleetHost.millis(fault.endMillis()));
  }

  private void heal() {
    settle();
    runFor(AFTERMATH_NANOS);
    run.converge(Convergence.Extent.ALL, false);
  }

  private void settle() {
    run.converge(Convergence.Extent.ALL, true);
    run.keysDrain();
  }

  private void inject(FaultSpec fault, BiPredicate<Integer, Integer> lost) {
    meter = new PhaseMeter(fleet, lost);
    fleet.disruptions().plan(fault);
    run.nemesis.schedule(fault);
  }

  private long nowMillis() {
    return Math.ceilDiv(fleet.world().nowNanos(), 1_000_000);
  }

  private void runFor(long nanos) {
    run.looking(fleet.world().nowNanos() + nanos);
  }

  private final class Observer implements RunObserver {
    private final LongConsumer progress;

    Observer(LongConsumer progress) {
      this.progress = progress;
    }

    @Override
    public boolean wantsViews() {
      return false;
    }

    @Override
    public void passed(long atNanos) {
      meter.tick(atNanos);
      if (tunnels != null) {
        tunnels.check();
      }
      progress.accept(atNanos);
    }

    @Override
    public void message(long atNanos, int from, int to, String channel, int bytes) {
      meter.sent(from, bytes);
    }

    @Override
    public void event(long atNanos, String kind, int host, String detail) {
      if (kind.equals("member-failed")) {
        meter.declaredFailed(host, detail.substring(0, detail.indexOf(':')));
      }
    }
  }
}
