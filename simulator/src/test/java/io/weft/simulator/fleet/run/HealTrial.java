package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.simulator.fleet.model.CpuQuota;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import java.util.Map;

/** Splits a formed fleet in half at half a core per agent, and measures the work of the heal. */
final class HealTrial {
  static final int PARTITION_SECONDS = 30;

  private static final int HEAL_SECONDS = 15;
  private static final long SECOND = 1_000_000_000L;

  private HealTrial() {}

  /** Returns the figures of a {@link PhaseMeter}. The registry must change during the partition. */
  static Map<String, Double> measure(FleetRun run) {
    Fleet fleet = run.fleet;
    int hosts = fleet.hosts().size();
    fleet.hosts().forEach(host -> host.cpu().limit(new CpuQuota(0.5), true));
    var fault =
        new FaultSpec(
            Math.ceilDiv(fleet.world().nowNanos(), 1_000_000),
            PARTITION_SECONDS * 1_000L,
            new Effect.Partition(ScaleScenario.groups(1, hosts, Math.ceilDiv(hosts, 2)), false));
    fleet.disruptions().plan(fault);
    run.nemesis.schedule(fault);
    fleet.world().runUntil(fault.endMillis() * 1_000_000);
    long committed =
        fleet.running().stream().mapToLong(host -> host.core().registryIndex()).max().orElseThrow();
    assertThat(fleet.running().stream().filter(host -> host.core().registryIndex() < committed))
        .as("hosts that missed a write")
        .hasSizeGreaterThan(hosts / 3);

    PhaseMeter meter = new PhaseMeter(fleet, (_, _) -> false);
    for (int second = 0; second < HEAL_SECONDS; second++) {
      fleet.world().runUntil(fleet.world().nowNanos() + SECOND);
      meter.tick(fleet.world().nowNanos());
    }
    System.out.printf(
        "heal of %d hosts: %s%n%s%n",
        hosts, meter.figures(), String.join("\n", meter.attribution()));
    assertThat(fleet.findings().violations()).isEmpty();
    assertThat(fleet.running())
        .hasSize(hosts)
        .allMatch(host -> host.core().registryIndex() >= committed, "has caught up")
        .allMatch(
            host -> host.core().members().stream().allMatch(m -> m.state() == MemberState.ALIVE),
            "sees all hosts alive");
    return meter.figures();
  }
}
