package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Forms a sparse mesh in which all hosts share a network and each has two tunnels, then measures
 * one kind of change after another. Runs inside a {@link MeteringLoader}.
 */
public final class WorkTrial implements Supplier<Map<String, Map<String, Double>>>, RunObserver {

  private final int hosts;
  private final FleetRun run;
  private final Fleet fleet;
  private final Map<String, Integer> events = new TreeMap<>();

  public WorkTrial(int hosts) {
    this.hosts = hosts;
    ScenarioResult parsed = Scenarios.parse("work.yaml", yaml(hosts));
    assertThat(parsed).isInstanceOf(ScenarioResult.Valid.class);
    Scenario scenario = ((ScenarioResult.Valid) parsed).scenario();
    run = new FleetRun(scenario, 1, this);
    fleet = run.fleet;
    fleet.hosts().forEach(host -> host.kernel().audited(false)); // slow, and tested elsewhere
    run.schedule();
  }

  /** Changes are a second or more apart, so that no host handles two in one pass. */
  private static String yaml(int hosts) {
    return """
    hosts: %1$d
    duration: 150s
    config: {mesh: {fullMeshLimit: 24}}
    faults:
      - {at: 3s, join: {hosts: %3$s}}
      - {at: 70s, join: {hosts: [%2$d]}}
      - {at: 72s, join: {hosts: [%1$d]}}
    workload:
      - {at: 2s, createNetwork: {name: all, subnet: 10.32.0.0/12}}
      - {at: 12s, attach: {network: all, perHost: 1, hosts: %3$s}}
      - {at: 60s, attach: {network: all, perHost: 1, hosts: [11]}}
      - {at: 61s, attach: {network: all, perHost: 1, hosts: [12]}}
      - {at: 62s, every: 100s, churn: {network: all, fraction: 0.001}}
      - {at: 66s, rotateTunnelKeys: {}}
      - {at: 95s, createNetwork: {name: missed, subnet: 10.64.0.0/16}}
    """
        .formatted(hosts + 2, hosts + 1, IntStream.rangeClosed(4, hosts).boxed().toList());
  }

  @Override
  public void event(long atNanos, String kind, int host, String detail) {
    events.merge(kind, 1, Integer::sum);
  }

  /** By kind of change, the mean work of one host for one change; and the figures of a heal. */
  @Override
  public Map<String, Map<String, Double>> get() {
    runUntil(25);
    for (int number = 4; number < hosts; number++) {
      fleet.host(number).frameSent(fleet.host(number + 1).address().ip());
    }
    runUntil(55);
    assertThat(fleet.running()).hasSize(hosts).allMatch(FleetHost::isSparse);
    assertEndpointsEverywhere(hosts - 3);

    Map<String, Map<String, Double>> work = new TreeMap<>();
    work.put("probe", measure(5, 60));
    work.put("endpoint change", measure(3, 66));
    assertThat(events).containsEntry("attached", 3);
    assertEndpointsEverywhere(hosts - 1);
    work.put("rekey", measure(1, 70));
    assertThat(events.get("key-rotated")).isGreaterThan(hosts);
    work.put("join", measure(2, 84));
    assertThat(fleet.hosts()).allMatch(host -> host.core().members().size() == hosts + 2);
    work.put("heal", HealTrial.measure(run));
    return work;
  }

  private Map<String, Double> measure(int changes, int untilSeconds) {
    events.clear();
    return WorkMeter.measure(changes * hosts, () -> runUntil(untilSeconds));
  }

  private void runUntil(int seconds) {
    fleet.world().runUntil(seconds * 1_000_000_000L - 1);
    assertThat(fleet.findings().violations()).isEmpty();
  }

  private void assertEndpointsEverywhere(int count) {
    for (FleetHost host : fleet.running()) {
      assertThat(host.core().liveEndpoints().values().stream().mapToInt(List::size).sum())
          .as("endpoints known to host %d", host.number)
          .isEqualTo(count);
    }
  }
}
