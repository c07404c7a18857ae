package io.weft.simulator.scenario;

import io.weft.simulator.world.RandomStreams;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Generates the {@code random-restarts} scenario. State that one run fails to save matters only to
 * the next, so the same hosts restart several times before, during and after each disk fault.
 */
final class RestartChurn {
  static final String NAME = "random-restarts";

  private static final long SECOND = 1_000;
  private static final long DURATION_MILLIS = 60 * SECOND;
  private static final long LAST_BURST_MILLIS = 30 * SECOND;
  private static final String NETWORK = "blue";

  private final Draw draw;
  private final List<Integer> hosts;
  private final List<FaultSpec> faults = new ArrayList<>();

  private RestartChurn(long seed) {
    draw = new Draw(new RandomStreams(seed).stream("restart-churn", -1));
    hosts = IntStream.rangeClosed(1, draw.whole(2, 4)).boxed().toList();
  }

  static Scenario of(long seed) {
    return new RestartChurn(seed).scenario(seed);
  }

  private Scenario scenario(long seed) {
    long at = 10 * SECOND;
    while (at < LAST_BURST_MILLIS) {
      at = burst(at, draw.some(hosts, draw.whole(1, hosts.size())));
    }
    faults.sort(Comparator.comparingLong(FaultSpec::atMillis));
    SortedMap<String, String> config = new TreeMap<>();
    long convergenceMillis = TimeBounds.of(config, hosts.size()).convergenceMillis();
    return new Scenario(
        NAME,
        seed,
        DURATION_MILLIS,
        hosts.stream().map(ScenarioHost::plain).toList(),
        new NetworkSpec(500, draw.one(List.of(1_000L, 50_000L)), 0, 0, 0, 0, 1_500),
        List.of(),
        List.of(),
        config,
        workload(),
        faults,
        new Expect(convergenceMillis, new TreeSet<>(), List.of()));
  }

  /** Changes each kind of state that a host saves: endpoints, the registry and keys. */
  private List<Work> workload() {
    long rotation = draw.stepped(10 * SECOND, 40 * SECOND, 100);
    return List.of(
        new Work.CreateNetwork(3 * SECOND, NETWORK, "10.32.0.0/22"),
        new Work.Attach(5 * SECOND, NETWORK, 1, hosts),
        new Work.Churn(7 * SECOND, draw.whole(2, 6) * SECOND, DURATION_MILLIS, NETWORK, 0.5),
        new Work.Write(8 * SECOND, 2 * SECOND, DURATION_MILLIS),
        draw.chance(0.5)
            ? new Work.RotateGossipKey(rotation)
            : new Work.RotateTunnelKeys(rotation));
  }

  /** Adds one disk fault with its restarts, and returns when they end. */
  private long burst(long start, List<Integer> targets) {
    long end = start;
    for (int left = draw.whole(2, 4); left > 0; left--) {
      long downMillis = draw.stepped(500, 2 * SECOND, 100);
      boolean reboot = draw.chance(0.4);
      Effect crash = new Effect.Crash(reboot, reboot && draw.chance(0.5));
      faults.add(new FaultSpec(end, downMillis, targets, crash));
      end += downMillis + draw.logarithmic(600, 5 * SECOND);
    }
    long from = draw.stepped(start - 2 * SECOND, (start + end) / 2, 100);
    long millis = draw.stepped(SECOND, end + SECOND - from, 100);
    Effect disk =
        draw.chance(0.8) ? new Effect.FullDisk() : new Effect.SlowDisk(draw.whole(50, 500));
    faults.add(new FaultSpec(from, millis, targets, disk));
    if (draw.chance(0.7)) {
      faults.add(disturbance(draw.stepped(start, end - 2 * SECOND, 100), targets));
    }
    return end;
  }

  /**
   * Generates an isolation, pause or clock jump. Being suspected raises a host's incarnation, and
   * its clock determines its next generation.
   */
  private FaultSpec disturbance(long at, List<Integer> targets) {
    long millis = draw.stepped(SECOND, 4 * SECOND, 100);
    long jumpMillis = draw.logarithmic(SECOND, 3_600 * SECOND);
    Effect jump = new Effect.ClockJump(draw.chance(0.7) ? -jumpMillis : jumpMillis);
    return draw.one(
        List.of(
            new FaultSpec(at, millis, targets, new Effect.Isolate()),
            new FaultSpec(at, millis, targets, new Effect.Pause()),
            new FaultSpec(at, 0, targets, jump)));
  }
}
