package io.weft.simulator.scenario;

import io.weft.simulator.world.RandomStreams;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Adds CPU quotas, and faults that worsen step by step, to a random scenario. */
final class SwarmSlowdowns {
  private static final long SECOND = 1_000;
  private static final long EARLIEST_MILLIS = 10 * SECOND;
  private static final long SHORTEST_MILLIS = 15 * SECOND;
  private static final int STEPS = 5;

  private final Draw draw;
  private final List<Integer> hosts;
  private final long fromMillis;
  private final long untilMillis;

  private SwarmSlowdowns(Scenario scenario, String stream) {
    draw = new Draw(new RandomStreams(scenario.seed()).stream(stream, -1));
    hosts = scenario.hosts().stream().map(ScenarioHost::number).toList();
    fromMillis = draw.stepped(EARLIEST_MILLIS, scenario.durationMillis() - SHORTEST_MILLIS, SECOND);
    untilMillis = draw.stepped(fromMillis + SHORTEST_MILLIS, scenario.durationMillis(), SECOND);
  }

  static Scenario addTo(Scenario scenario) {
    List<FaultSpec> faults = new ArrayList<>(scenario.faults());
    new SwarmSlowdowns(scenario, "swarm-quotas").addQuota(faults);
    new SwarmSlowdowns(scenario, "swarm-gradual").addGradual(faults);
    faults.sort(Comparator.comparingLong(FaultSpec::atMillis));
    return scenario.withFaults(faults);
  }

  private void addQuota(List<FaultSpec> faults) {
    if (draw.chance(0.15)) {
      List<Integer> limited =
          draw.chance(0.5) ? hosts : draw.some(hosts, draw.whole(1, hosts.size()));
      boolean shared = draw.chance(0.5);
      long millicores = draw.logarithmic(2, 100) * (shared ? limited.size() : 1);
      Effect quota = new Effect.Cpu(millicores / 1e3, shared);
      faults.add(new FaultSpec(fromMillis, untilMillis - fromMillis, limited, quota));
    }
  }

  /** Overlapping faults, each twice as severe as the last, that end together. */
  private void addGradual(List<FaultSpec> faults) {
    if (!draw.chance(0.15)) {
      return;
    }
    // The founder usually leads.
    List<Integer> host = List.of(draw.chance(0.5) ? hosts.getFirst() : draw.one(hosts));
    FaultKind kind =
        draw.one(List.of(FaultKind.SLOW_DISK, FaultKind.DELAY, FaultKind.LOSS, FaultKind.CPU));
    for (int step = 0; step < STEPS; step++) {
      long at = fromMillis + step * (untilMillis - fromMillis) / (2 * STEPS);
      long lasts = untilMillis - at;
      int severity = 1 << step;
      Effect effect =
          switch (kind) {
            case SLOW_DISK -> new Effect.SlowDisk(100.0 * severity);
            case DELAY -> new Effect.Delay(40L * severity);
            case LOSS -> new Effect.Loss(severity / 50.0);
            default -> new Effect.Cpu(0.032 / severity, false);
          };
      faults.add(new FaultSpec(at, lasts, host, effect));
    }
  }
}
