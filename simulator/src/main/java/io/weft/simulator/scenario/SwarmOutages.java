package io.weft.simulator.scenario;

import io.weft.simulator.world.RandomStreams;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Adds combinations that independent faults rarely produce to a random scenario. */
final class SwarmOutages {
  private static final long SECOND = 1_000;
  private static final long EARLIEST_MILLIS = 12 * SECOND;
  private static final long OUTAGE_MILLIS = 15 * SECOND;

  private final Scenario scenario;
  private final Draw draw;
  private final List<FaultSpec> faults;
  private final List<Work> workload;

  private SwarmOutages(Scenario scenario) {
    this.scenario = scenario;
    draw = new Draw(new RandomStreams(scenario.seed()).stream("swarm-outages", -1));
    faults = new ArrayList<>(scenario.faults());
    workload = new ArrayList<>(scenario.workload());
  }

  static Scenario addTo(Scenario scenario) {
    return new SwarmOutages(scenario).add();
  }

  private Scenario add() {
    if (draw.chance(0.15)) {
      restartDuring(new FaultSpec(time(), OUTAGE_MILLIS, hosts(1), new Effect.Isolate()), true);
    }
    if (draw.chance(0.15)) {
      List<Integer> hosts = hosts(draw.whole(1, scenario.hosts().size()));
      restartDuring(
          new FaultSpec(time(), OUTAGE_MILLIS, hosts, new Effect.FullDisk()), draw.chance(0.5));
    }
    if (scenario.hosts().size() == 2 && draw.chance(0.5)) {
      // Host 2 is the standby, and its new identity must take over.
      workload.add(new Work.SetVoters(2 * SECOND, List.of(), 0, 10 * SECOND));
      faults.add(new FaultSpec(time(), 0, List.of(2), new Effect.Wipe()));
    }
    faults.sort(Comparator.comparingLong(FaultSpec::atMillis));
    workload.sort(Comparator.comparingLong(Work::atMillis));
    return scenario.withFaults(faults).withWorkload(workload);
  }

  /** Restarts hosts during an outage, and attaches a container as soon as each agent is back. */
  private void restartDuring(FaultSpec outage, boolean reboot) {
    List<Integer> hosts = outage.hosts();
    long at = outage.atMillis() + draw.stepped(0, 4 * SECOND, 100);
    faults.add(outage);
    faults.add(new FaultSpec(at, SECOND, hosts, new Effect.Crash(reboot, false)));
    workload.add(new Work.Attach(at + 2 * SECOND, "blue", 1, hosts));
  }

  private long time() {
    return draw.stepped(EARLIEST_MILLIS, scenario.durationMillis() - OUTAGE_MILLIS, 100);
  }

  private List<Integer> hosts(int count) {
    return draw.some(scenario.hosts().stream().map(ScenarioHost::number).toList(), count);
  }
}
