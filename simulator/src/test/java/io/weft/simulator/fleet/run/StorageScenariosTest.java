package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StorageScenariosTest {
  private record Event(long second, String kind, int host, String detail) {}

  private final List<Event> events = new ArrayList<>();

  private void run(String yaml) {
    ScenarioResult parsed = Scenarios.parse("test.yaml", yaml);
    assertThat(parsed).isInstanceOf(ScenarioResult.Valid.class);
    RunObserver recorder =
        new RunObserver() {
          @Override
          public void event(long atNanos, String kind, int host, String detail) {
            events.add(new Event(atNanos / 1_000_000_000, kind, host, detail));
          }
        };
    assertThat(FleetRun.run(((ScenarioResult.Valid) parsed).scenario(), 1, recorder).violations())
        .isEmpty();
  }

  private List<Event> events(String kind, long fromSecond, long untilSecond) {
    return events.stream()
        .filter(e -> e.kind().equals(kind) && e.second() >= fromSecond && e.second() < untilSecond)
        .toList();
  }

  @Test
  @Tag("ci")
  void agentsRunAndRestartOnFullDisksAndRecover() {
    run(
        """
        name: all-disks-full
        duration: 90s
        hosts: 4
        workload:
          - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16, reserve: 10.32.255.0/24}}
          - {at: 6s, attach: {network: blue, perHost: 2}}
          - {at: 9s, every: 700ms, until: 80s, move: {network: blue, addresses: 3}}
          - {at: 9s, every: 2s, until: 80s, contend: {networks: 2, users: 2}}
          - {at: 12s, traffic: {network: blue}}
          - {at: 75s, createNetwork: {name: red, subnet: 10.33.0.0/16}}
        faults:
          - {at: 25s, for: 30s, fullDisk: {hosts: [1, 2, 3, 4]}}
          - {at: 35s, for: 1s, crash: {hosts: [1, 4]}}
        """);
    assertThat(events("stopped", 0, 90)).extracting(Event::host).containsExactlyInAnyOrder(1, 4);
    assertThat(events("started", 35, 55)).hasSize(2);
    assertThat(events("attached", 26, 55)).isEmpty();
    assertThat(events("attached", 55, 90)).isNotEmpty();
    assertThat(events("network-created", 75, 90)).anyMatch(e -> e.detail().startsWith("red"));
  }

  @Test
  void everyHostWarnsWhileAPromotionIsStuck() {
    SteppedFleet fleet =
        new SteppedFleet(
            """
            hosts: 3
            faults: [{at: 20s, for: 30s, fullDisk: {hosts: [3]}}]
            """);
    fleet.until(5);
    setVoterCount(fleet, 1);
    fleet.until(21);
    setVoterCount(fleet, 3);
    fleet.until(45);
    for (int host = 1; host <= 3; host++) {
      assertThat(fleet.core(host).problems())
          .anyMatch(p -> p.code().equals("voters-pending") && p.message().endsWith(": h3"));
    }
    fleet.until(90);
    for (int host = 1; host <= 3; host++) {
      assertThat(fleet.core(host).problems()).isEmpty();
    }
  }

  private static void setVoterCount(SteppedFleet fleet, int count) {
    VoterPolicy policy = new VoterPolicy(count, 600_000, List.of());
    fleet.<CommandResult.Answer>ask(1, reply -> new HostInput.SetVoterPolicy(policy, reply));
  }

  @Test
  void aLongElectionTimeoutStillYieldsAQuorumThatOutlivesTheFoundersDisk() {
    run(
        """
        name: slow-elections
        duration: 400s
        hosts: 3
        config: {raft: {electionTimeout: 20s}}
        workload:
          - {at: 205s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
          - {at: 330s, createNetwork: {name: red, subnet: 10.33.0.0/16}}
        faults:
          - {at: 200s, for: 150s, fullDisk: {hosts: [1]}}
        """);
    assertThat(events("registry-engine", 0, 200)).isEmpty();
    assertThat(events("network-created", 330, 350)).anyMatch(e -> e.detail().startsWith("red"));
  }
}
