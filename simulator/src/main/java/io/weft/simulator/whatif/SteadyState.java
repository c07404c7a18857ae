package io.weft.simulator.whatif;

import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.config.ConfigResult;
import io.weft.overlay.config.WeftConfig;
import io.weft.simulator.fleet.Violation;
import io.weft.simulator.fleet.run.Rehearsal;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.Work;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The cluster that a scenario describes, without its transient workload and faults. */
final class SteadyState {
  private static final long FORM_MILLIS = 180_000;
  private static final long STEP_MILLIS = 500;

  private final Scenario scenario;
  private final List<String> notes = new ArrayList<>();
  private final Map<Integer, String> names = new TreeMap<>();

  SteadyState(Scenario given) {
    List<Work> work =
        new ArrayList<>(given.workload().stream().filter(SteadyState::isSetup).toList());
    List<FaultSpec> faults =
        given.faults().stream().filter(fault -> permanent(fault, 0).isPresent()).toList();
    int ignored = given.workload().size() - work.size() + given.faults().size() - faults.size();
    if (ignored > 0) {
      notes.add(
          "Ignored "
              + ignored
              + " of the scenario's steps: only networks, endpoints, services, voters and permanent crashes and cuts apply.");
    }
    if (work.stream().noneMatch(Work.Attach.class::isInstance)) {
      notes.add("There are no endpoints, so every host was given one.");
      work.removeIf(step -> !(step instanceof Work.SetVoters));
      work.add(new Work.CreateNetwork(2_000, "what-if", "10.128.0.0/12"));
      work.add(new Work.Attach(3_000, "what-if", 1, List.of()));
    }
    scenario = given.withWorkload(work).withFaults(faults);
    scenario.hosts().forEach(host -> names.put(host.number(), host.name()));
  }

  private static boolean isSetup(Work work) {
    return work instanceof Work.CreateNetwork
        || work instanceof Work.Attach
        || work instanceof Work.CreateService
        || work instanceof FeatureWork.SplitService
        || work instanceof Work.SetVoters;
  }

  /** A permanent crash or cut, moved to another time. */
  private static Optional<FaultSpec> permanent(FaultSpec fault, long atMillis) {
    Effect effect =
        switch (fault.kind()) {
          case CRASH -> new Effect.Crash(true, false);
          case BLOCK, PARTITION, ISOLATE -> fault.effect();
          default -> null;
        };
    return effect == null || fault.forMillis() > 0
        ? Optional.empty()
        : Optional.of(new FaultSpec(atMillis, 0, fault.hosts(), effect));
  }

  Scenario scenario() {
    return scenario;
  }

  List<String> notes() {
    return notes;
  }

  String name(int host) {
    return Objects.requireNonNull(names.get(host));
  }

  List<String> names(Collection<Integer> hosts) {
    return hosts.stream().map(this::name).sorted().toList();
  }

  List<Work.Attach> attachments(int host) {
    return scenario.steps(Work.Attach.class).stream()
        .filter(step -> step.hosts().isEmpty() || step.hosts().contains(host))
        .toList();
  }

  /** How many times slower than by default the slowest host's timers are; at least 1. */
  long slowness() {
    long slowestMillis = 1_000;
    for (var own : scenario.hosts().stream().map(ScenarioHost::config).distinct().toList()) {
      SortedMap<String, String> settings = new TreeMap<>(scenario.config());
      settings.putAll(own);
      if (ConfigLoader.load("", null, Map.of(), settings) instanceof ConfigResult.Valid valid) {
        WeftConfig config = valid.config().config();
        slowestMillis =
            Math.max(
                slowestMillis,
                Math.max(
                    config.gossip().tuning().probeIntervalMillis(),
                    config.raft().electionTimeoutMillis() / 4));
      }
    }
    return Math.ceilDiv(slowestMillis, 1_000);
  }

  /** Runs until everything exists, and then injects the permanent faults. */
  void form(Rehearsal cluster) {
    advance(cluster, scenario.workEndMillis());
    long deadline = cluster.nowMillis() + FORM_MILLIS * slowness();
    for (var missing = missing(cluster); missing.isPresent(); missing = missing(cluster)) {
      if (cluster.nowMillis() > deadline) {
        throw new WhatIfException("the simulated cluster does not form: " + missing.get());
      }
      advance(cluster, STEP_MILLIS);
    }
    scenario
        .faults()
        .forEach(fault -> permanent(fault, cluster.nowMillis()).ifPresent(cluster::schedule));
    if (!scenario.faults().isEmpty()) {
      advance(cluster, Trial.QUIET_MILLIS * slowness());
    }
  }

  private Optional<String> missing(Rehearsal cluster) {
    List<Integer> running = cluster.running();
    for (int host : names.keySet()) {
      if (!running.contains(host)) {
        return Optional.of(name(host) + " cannot join; check the scenario's 'nats' and 'links'");
      }
      Map<String, Integer> wanted = new TreeMap<>();
      attachments(host).forEach(step -> wanted.merge(step.network(), step.perHost(), Integer::sum));
      for (var network : wanted.entrySet()) {
        if (cluster.endpoints(host, network.getKey()) < network.getValue()) {
          return Optional.of(
              "%s lacks endpoints in %s; check that the subnet is large enough and outside 10.0.0.0/16"
                  .formatted(name(host), network.getKey()));
        }
      }
    }
    List<Work.SetVoters> policies = scenario.steps(Work.SetVoters.class);
    List<Integer> pinned =
        policies.isEmpty() ? List.of() : policies.getLast().hosts().stream().sorted().toList();
    if (!cluster.votersSettled() || !(pinned.isEmpty() || pinned.equals(cluster.voters()))) {
      return Optional.of(
          "the voters do not settle; 'voters' needs 1, 3, 5 or 7 hosts that reach each other");
    }
    List<String> services =
        cluster.registry().services().stream().map(service -> service.name()).toList();
    return scenario.steps(Work.CreateService.class).stream()
        .filter(step -> !services.contains(step.name()))
        .findFirst()
        .map(step -> "service " + step.name() + " is refused; check its name and network");
  }

  static void advance(Rehearsal cluster, long millis) {
    Violation violation = cluster.advance(millis).orElse(null);
    if (violation != null) {
      throw new WhatIfException(
          "the simulation violated %s (%s); report this bug with the scenario, and try another --seed"
              .formatted(violation.invariant(), violation.detail()));
    }
  }
}
