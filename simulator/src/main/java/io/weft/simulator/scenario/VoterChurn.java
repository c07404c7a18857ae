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
 * Generates the {@code random-voters} scenario. A voter change takes a few round trips, so
 * independent faults rarely interrupt one. Here a burst of faults follows each change.
 */
final class VoterChurn {
  static final String NAME = "random-voters";

  private static final long SECOND = 1_000;
  private static final long DURATION_MILLIS = 60 * SECOND;
  private static final long LAST_CHANGE_MILLIS = 45 * SECOND;

  private final Draw draw;
  private final List<Integer> hosts;
  private final List<Work> workload = new ArrayList<>();
  private final List<FaultSpec> faults = new ArrayList<>();

  private VoterChurn(long seed) {
    draw = new Draw(new RandomStreams(seed).stream("voter-churn", -1));
    hosts = IntStream.rangeClosed(1, draw.one(List.of(3, 3, 4, 5))).boxed().toList();
  }

  static Scenario of(long seed) {
    return new VoterChurn(seed).scenario(seed);
  }

  private Scenario scenario(long seed) {
    workload.add(new Work.Contend(5 * SECOND, 2 * SECOND, DURATION_MILLIS, 1, 2));
    int leaver = draw.one(hosts);
    for (long at = 8 * SECOND; at < LAST_CHANGE_MILLIS; at += draw.whole(2, 10) * SECOND) {
      change(at, leaver);
      for (int more = draw.whole(1, 3); more > 0; more--) {
        faults.add(fault(at + draw.logarithmic(100, 4 * SECOND)));
      }
    }
    faults.sort(Comparator.comparingLong(FaultSpec::atMillis));
    SortedMap<String, String> config = new TreeMap<>();
    config.put("raft.electionTimeout", draw.one(List.of("1s", "1s", "3s", "6s")));
    long latencyMicros = draw.one(List.of(200L, 10_000L, 50_000L));
    return new Scenario(
        NAME,
        seed,
        DURATION_MILLIS,
        hosts.stream().map(ScenarioHost::plain).toList(),
        new NetworkSpec(latencyMicros, 2 * latencyMicros, 0, 0, 0, 0, 1_500),
        List.of(),
        List.of(),
        config,
        workload,
        faults,
        new Expect(
            TimeBounds.of(config, hosts.size()).convergenceMillis(), new TreeSet<>(), List.of()));
  }

  /** Adds one voter change. Only one host ever departs, since losing two could lose the quorum. */
  private void change(long at, int leaver) {
    int count = draw.one(hosts.size() < 5 ? List.of(1, 3) : List.of(1, 3, 5));
    if (draw.chance(0.2)) {
      faults.add(new FaultSpec(at, 0, List.of(leaver), new Effect.Leave()));
      faults.add(
          new FaultSpec(at + draw.whole(2, 10) * SECOND, 0, List.of(leaver), new Effect.Join()));
    } else if (draw.chance(0.1)) {
      workload.add(new Work.RemoveHost(at, leaver));
    } else if (draw.chance(0.5)) {
      workload.add(new Work.SetVoters(at, draw.some(hosts, count), 0, 10 * SECOND));
    } else {
      workload.add(new Work.SetVoters(at, List.of(), count, 10 * SECOND));
    }
  }

  private FaultSpec fault(long at) {
    long millis = draw.logarithmic(500, 10 * SECOND);
    List<Integer> some = draw.some(hosts, draw.whole(1, hosts.size() - 1));
    List<Integer> rest = hosts.stream().filter(host -> !some.contains(host)).toList();
    return draw.one(
        List.of(
            new FaultSpec(at, millis, some, new Effect.Isolate()),
            new FaultSpec(at, millis, new Effect.Partition(List.of(some, rest), draw.chance(0.5))),
            new FaultSpec(at, millis, some, new Effect.Crash(draw.chance(0.5), false)),
            new FaultSpec(at, SECOND, hosts, new Effect.Crash(draw.chance(0.5), false)),
            new FaultSpec(at, millis, some, new Effect.Pause()),
            new FaultSpec(at, millis, some, new Effect.FullDisk()),
            new FaultSpec(at, millis, some, new Effect.SlowDisk(draw.whole(50, 500)))));
  }
}
