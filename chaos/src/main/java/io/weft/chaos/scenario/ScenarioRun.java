package io.weft.chaos.scenario;

import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.sim.cli.Runs;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FaultText;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a plan in the simulator, then in a lab. */
public final class ScenarioRun {
  /** The simulator's sampling interval. */
  private static final int SAMPLE_MILLIS = 250;

  private final Scenario scenario;
  private final MembershipTimeline simulated;
  private final MembershipTimeline real;
  private final RouteChecks routes = new RouteChecks();
  private final List<Comparison.Omission> omissions;
  private final List<Comparison.Violation> violations = new ArrayList<>();
  private final Map<String, String> failures = new LinkedHashMap<>();

  public ScenarioRun(LabPlan plan) {
    scenario = plan.scenario();
    omissions = new ArrayList<>(plan.omissions());
    simulated = new MembershipTimeline(scenario);
    real = new MembershipTimeline(scenario);
  }

  /** Writes the reduced scenario, the agents' logs and the result to a new directory. */
  public Comparison run(String labName, Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("scenario.yaml"), Scenarios.write(scenario));
    Double simulatedSeconds = simulate();
    Double realSeconds;
    try (ScenarioLab lab = ScenarioLab.up(labName, scenario)) {

      try {
        realSeconds = play(lab);
      } finally {
        lab.cluster().keepLogs(directory);
      }
    }
    failures.forEach(
        (what, why) -> omissions.add(new Comparison.Omission(what, "failed in the lab: " + why)));
    Comparison result =
        new Comparison(
            scenario.name(),
            scenario.seed(),
            outcome(),
            scenario.faults().stream().map(this::times).toList(),
            new Comparison.Seconds(simulatedSeconds, realSeconds),
            real.lagSeconds(),
            routes.checked(),
            omissions,
            violations);
    result.write(directory);
    return result;
  }

  private Verdict.Outcome outcome() {
    if (!violations.isEmpty()) {
      return Verdict.Outcome.INVALID;
    }
    return failures.isEmpty() ? Verdict.Outcome.VALID : Verdict.Outcome.UNKNOWN;
  }

  private Comparison.FaultTimes times(FaultSpec fault) {
    boolean injected = !failures.containsKey(FaultText.of(fault));
    return new Comparison.FaultTimes(
        FaultText.of(fault),
        new Comparison.Seconds(
            simulated.detectionSeconds(fault), injected ? real.detectionSeconds(fault) : null),
        new Comparison.Seconds(
            simulated.convergenceSeconds(fault), injected ? real.convergenceSeconds(fault) : null));
  }

  private @Nullable Double simulate() {
    Runs.quietly();
    RunResult result =
        Runs.run(
            scenario,
            scenario.seed(),
            new RunObserver() {
              @Override
              public void view(long atNanos, int host, Map<Integer, String> states) {
                simulated.view(atNanos, host, states);
              }

              @Override
              public void routed(long atNanos, int from, int to) {
                routes.routed(atNanos / 1_000_000, from, to);
              }

              @Override
              public void event(long atNanos, String kind, int host, String detail) {
                if (kind.equals("stopped")) {
                  simulated.down(atNanos, host);
                }
              }
            });
    scenario.faults().stream()
        .flatMap(fault -> Stream.of(fault.atMillis(), simulated.endMillis(fault)))
        .filter(millis -> millis * 1_000_000 <= result.virtualNanos())
        .forEach(millis -> simulated.boundary(millis, millis * 1_000_000));
    result
        .violations()
        .forEach(
            v -> violations.add(new Comparison.Violation("simulated", v.invariant(), v.detail())));
    return result.rates().get("convergence-seconds");
  }

  private @Nullable Double play(ScenarioLab lab) {
    HostFaults hosts = new HostFaults(lab);
    scenario.latecomers().stream()
        .map(lab::name)
        .forEach(host -> Retry.on(host + " leaves, to join later", () -> hosts.leave(host)));
    FaultSchedule schedule = new FaultSchedule(lab, hosts, real);
    RunClock clock = new RunClock();
    List<Thread> observers =
        lab.numbers().stream()
            .map(host -> Thread.ofPlatform().daemon().start(() -> observe(lab, host, clock)))
            .toList();
    try (Clients clients = new Clients(lab, clock)) {
      routes.addTo(schedule, lab, clients, clock);
      long healedNanos = schedule.run(clock);
      hosts.readmitRemoved();
      failures.putAll(schedule.failures());
      violations.addAll(routes.violations());
      LabConvergence convergence = new LabConvergence(lab, hosts.expected(), clients, clock);
      Long convergedNanos =
          convergence.await(scenario.workEndMillis() <= scenario.lastFaultEndMillis());
      if (convergedNanos != null) {
        clock.sleepUntil(scenario.endMillis());
        convergence.await(true);
      }
      convergence.checkTraffic();
      violations.addAll(convergence.violations());
      failures.putAll(clients.refusals());
      return convergedNanos == null ? null : (convergedNanos - healedNanos) / 1e9;
    } finally {
      observers.forEach(Thread::interrupt);
    }
  }

  /**
   * Polls a host's membership view until interrupted. A frozen agent blocks the request and so
   * keeps its last view, as in the simulator.
   */
  private void observe(ScenarioLab lab, int host, RunClock clock) {
    ApiClient client = lab.cluster().client(lab.name(host));
    while (!Thread.currentThread().isInterrupted()) {
      try {
        Map<Integer, String> states = new TreeMap<>();
        // A wiped host is listed under both its identities.
        client
            .members()
            .members()
            .forEach(member ->
                states.merge(
                    lab.number(member.name()),
                    member.state(),
                    (a, b) -> MembershipTimeline.isPresent(a) ? a : b));
        real.view(clock.nanos(), host, states);
      } catch (ApiException _) {
        if (!Thread.currentThread().isInterrupted()) {
          real.down(clock.nanos(), host);
        }
      }
      LockSupport.parkNanos(SAMPLE_MILLIS * 1_000_000L);
    }
  }
}
