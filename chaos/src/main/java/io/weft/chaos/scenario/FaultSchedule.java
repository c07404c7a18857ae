package io.weft.chaos.scenario;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.nemesis.StuckException;
import io.weft.node.api.ApiException;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FaultText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Injects and removes a scenario's faults in real time, one action after another. */
final class FaultSchedule {
  private record Action(String name, Runnable work) {}

  private final ScenarioLab lab;
  private final HostFaults hosts;
  private final NetworkFaults network;
  private final MembershipTimeline timeline;
  private final TreeMap<Long, List<Action>> actions = new TreeMap<>();
  private final Map<String, String> failures = new LinkedHashMap<>();
  private long actionNanos;

  FaultSchedule(ScenarioLab lab, HostFaults hosts, MembershipTimeline timeline) {
    this.lab = lab;
    this.hosts = hosts;
    this.timeline = timeline;
    network = new NetworkFaults(lab);
    for (FaultSpec fault : lab.scenario().faults()) {
      for (long millis : List.of(fault.atMillis(), timeline.endMillis(fault))) {
        at(millis, fault, () -> timeline.boundary(millis, actionNanos));
      }
      at(fault.atMillis(), fault, () -> begin(fault));
    }
  }

  /** Returns when the last action began, on the given clock. */
  long run(RunClock clock) {
    while (!actions.isEmpty()) {
      Map.Entry<Long, List<Action>> due = actions.pollFirstEntry();
      clock.sleepUntil(due.getKey());
      actionNanos = clock.nanos();
      for (Action action : due.getValue()) {
        try {
          action.work().run();
        } catch (ApiException | ClusterException | StuckException e) {
          failures.putIfAbsent(action.name(), String.valueOf(e.getMessage()));
        }
      }
    }
    return actionNanos;
  }

  /** The actions that failed, by name, with the errors. */
  Map<String, String> failures() {
    return failures;
  }

  private void at(long millis, FaultSpec fault, Runnable work) {
    at(millis, FaultText.of(fault), work);
  }

  void at(long millis, String name, Runnable work) {
    actions.computeIfAbsent(millis, _ -> new ArrayList<>()).add(new Action(name, work));
  }

  private void begin(FaultSpec fault) {
    long end = timeline.endMillis(fault);
    FaultSpec resolved = fault.resolved(this::leader, lab.scenario().hosts());
    List<Integer> targets = resolved.hosts();
    switch (fault.effect()) {
      case Effect.Flap flap -> {
        for (long at = fault.atMillis(); at < end; at += flap.periodMillis()) {
          long until = Math.min(end, at + flap.periodMillis() / 2);
          at(at, fault, () -> inject(fault, resolved, until));
        }
      }
      case Effect.Upgrade _ ->
          targets.forEach(host ->
              at(
                  fault.atMillis() + targets.indexOf(host) * Effect.Upgrade.ROLLING_MILLIS,
                  fault,
                  () -> inject(fault, fault.withHosts(List.of(host)), end)));
      default -> inject(fault, resolved, end);
    }
  }

  private void inject(FaultSpec fault, FaultSpec aimed, long untilMillis) {
    Runnable remove = network.inject(aimed).orElseGet(() -> hosts.inject(aimed));
    // Before any fault that begins at the same time.
    actions
        .computeIfAbsent(untilMillis, _ -> new ArrayList<>())
        .addFirst(new Action(FaultText.of(fault), remove));
  }

  private int leader() {
    return lab.running().stream()
        .map(host -> lab.cluster().client(host).local().status())
        .filter(status -> status.raftRole().equals("leader"))
        .max(Comparator.comparingLong(status -> Objects.requireNonNullElse(status.term(), 0L)))
        .map(status -> lab.number(status.name()))
        .orElseThrow(() -> new ClusterException("there was no leader"));
  }
}
