package io.weft.simulator.whatif;

import io.weft.overlay.agent.routing.Routing;
import io.weft.simulator.fleet.run.Rehearsal;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.whatif.TrafficProbes.Probe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One run: brings a cluster to its steady state, and measures at most one loss. */
final class Trial {
  /**
   * The minimum observation time after a loss. It outlasts failure detection and the link timeout,
   * either of which may cause a late failure.
   */
  static final long QUIET_MILLIS = 20_000;

  static final long OBSERVED_MILLIS = 60_000;
  private static final long STEADY_MILLIS = 10_000;
  private static final long FINE_MILLIS = 100;
  private static final long COARSE_MILLIS = 500;

  /** A write counts as interrupted if it takes this much longer than before the loss. */
  private static final long WRITE_SLACK_MILLIS = 500;

  private final SteadyState state;
  private final Rehearsal cluster;
  private final long slowness;
  private final TrafficProbes traffic;
  private final WriteProbes writesBefore;
  private final Map<Probe, Long> failedMillis = new LinkedHashMap<>();
  private List<Probe> failing = List.of();

  Trial(SteadyState state, Rehearsal cluster) {
    this.state = state;
    this.cluster = cluster;
    slowness = state.slowness();
    state.form(cluster);
    traffic = new TrafficProbes(state, cluster);
    settle();
    writesBefore = new WriteProbes(cluster);
    observe(writesBefore, 0, QUIET_MILLIS);
    traffic.drop(Set.copyOf(failing)::contains);
  }

  /** Waits until all probes pass and the roles stop changing, or the time is up. */
  private void settle() {
    long deadline = cluster.nowMillis() + OBSERVED_MILLIS * slowness;
    long changed = cluster.nowMillis();
    List<Object> before = List.of();
    while (cluster.nowMillis() < Math.min(deadline, changed + STEADY_MILLIS)) {
      SteadyState.advance(cluster, COARSE_MILLIS);
      boolean working = traffic.failing().isEmpty();
      List<Object> roles =
          List.of(cluster.voters(), cluster.leader(), List.copyOf(traffic.relays()));
      if (!working || !cluster.votersSettled() || !roles.equals(before)) {
        changed = cluster.nowMillis();
      }
      before = roles;
    }
  }

  /** Probes until everything works, within these bounds. */
  private void observe(WriteProbes writes, long minMillis, long maxMillis) {
    failedMillis.clear();
    long elapsed = 0;
    boolean broken;
    do {
      writes.send();
      failing = traffic.failing();
      long step =
          !failing.isEmpty() && elapsed < STEADY_MILLIS
              ? FINE_MILLIS
              : COARSE_MILLIS - elapsed % COARSE_MILLIS;
      failing.forEach(probe -> failedMillis.merge(probe, step, Long::sum));
      SteadyState.advance(cluster, step);
      elapsed += step;
      broken = !failing.isEmpty() || !writes.pending().isEmpty();
    } while (elapsed < (broken ? maxMillis : minMillis) * slowness);
  }

  Baseline baseline() {
    List<Integer> running = cluster.running();
    SortedSet<Integer> relays = new TreeSet<>(traffic.relays());
    List<String> down = new ArrayList<>();
    for (ScenarioHost host : state.scenario().hosts()) {
      if (!running.contains(host.number())) {
        down.add(host.name());
      } else if (Boolean.parseBoolean(host.labels().get(Routing.GATEWAY_LABEL))) {
        relays.add(host.number());
      }
    }
    List<String> notes = new ArrayList<>(state.notes());
    note(notes, "Already down", down);
    note(notes, "Already without a quorum", state.names(writesBefore.pending()));
    note(notes, "Already failing, and not counted", failing.stream().map(this::describe).toList());
    if (traffic.sampled()) {
      notes.add(
          "Pairs and clients are sampled in networks of more than "
              + TrafficProbes.MAX_UNSAMPLED
              + " hosts.");
    }
    return new Baseline(
        state.names(running),
        state.names(cluster.voters()),
        state.name(cluster.leader()),
        state.names(relays),
        traffic.count(null),
        List.copyOf(traffic.backends().keySet()),
        notes);
  }

  private static void note(List<String> notes, String label, List<String> items) {
    if (!items.isEmpty()) {
      notes.add(label + ": " + Summaries.names(items) + ".");
    }
  }

  private String describe(Probe probe) {
    return (probe.service() == null ? "" : probe.service() + " from ")
        + String.join(" <-> ", state.names(probe.hosts()));
  }

  Impact lose(List<String> names) {
    List<Integer> lost =
        cluster.running().stream().filter(host -> names.contains(state.name(host))).toList();
    SortedMap<String, Set<Integer>> backends = traffic.backends();
    backends.values().forEach(hosts -> hosts.removeAll(lost));
    traffic.drop(probe -> !Collections.disjoint(probe.hosts(), lost));
    List<Integer> writers = new ArrayList<>(cluster.running());
    writers.removeAll(writesBefore.pending());
    lost.forEach(cluster::powerOff);
    WriteProbes writes = new WriteProbes(cluster);
    observe(writes, QUIET_MILLIS, OBSERVED_MILLIS);

    Outage total = outage(List.of(), OBSERVED_MILLIS * slowness, true);
    List<Impact.ServiceImpact> services = new ArrayList<>();
    backends.forEach((name, left) ->
        services.add(
            new Impact.ServiceImpact(
                name,
                left.size(),
                traffic.count(name),
                left.isEmpty() ? List.of(total) : outages(name))));
    services.removeIf(service -> service.clients().isEmpty());
    services.sort(Comparator.comparing(Impact.ServiceImpact::worst, Outage.WORST_FIRST));

    writers.removeAll(lost);
    List<Outage> delayed =
        writers.stream()
            .filter(host ->
                writes.pending().contains(host)
                    || writes.millis(host) > writesBefore.millis(host) + WRITE_SLACK_MILLIS)
            .map(
                host -> outage(List.of(host), writes.millis(host), writes.pending().contains(host)))
            .sorted(Outage.WORST_FIRST)
            .toList();
    Outage shortest = delayed.isEmpty() ? total : delayed.getLast();
    Outage quorum =
        delayed.size() < writers.size()
            ? null
            : new Outage(List.of(), shortest.seconds(), shortest.permanent());
    return new Impact(quorum, delayed, traffic.count(null), outages(null), services);
  }

  private List<Outage> outages(@Nullable String service) {
    return failedMillis.entrySet().stream()
        .filter(failed -> Objects.equals(failed.getKey().service(), service))
        .map(failed ->
            outage(failed.getKey().hosts(), failed.getValue(), failing.contains(failed.getKey())))
        .sorted(Outage.WORST_FIRST)
        .toList();
  }

  private Outage outage(List<Integer> hosts, long millis, boolean permanent) {
    return new Outage(state.names(hosts), Math.ceilDiv(millis, 100) / 10.0, permanent);
  }
}
