package io.weft.chaos.sim.snapshot;

import io.weft.node.api.view.TopologyHostView;
import io.weft.overlay.agent.routing.Routing;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.Scenarios;
import io.weft.simulator.scenario.WorkerSpec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Gives the live hosts their numbers and names in the scenario. */
final class SnapshotHosts {
  private final List<TopologyHostView> views;
  private final Map<String, ScenarioHost> byId = new LinkedHashMap<>();

  SnapshotHosts(LiveCluster live) {
    // The first host founds the simulated cluster, and so leads it.
    views =
        live.topology().hosts().stream()
            .sorted(
                Comparator.comparing(
                        (TopologyHostView host) -> !host.id().equals(live.voters().leader()))
                    .thenComparing(host -> !host.present())
                    .thenComparing(TopologyHostView::name))
            .toList();
    Set<String> taken = new HashSet<>();
    List<String> names = views.stream().map(host -> unique(host.name(), "host", taken)).toList();
    Map<String, String> regions = new HashMap<>();
    for (TopologyHostView host : views) {
      SortedMap<String, String> labels = new TreeMap<>(host.labels());
      String label = labels.getOrDefault(Routing.REGION_LABEL, "");
      String region =
          label.isEmpty()
              ? null
              : regions.computeIfAbsent(label, _ -> unique(label, "region", taken));
      labels.remove(Routing.REGION_LABEL, region);
      byId.put(
          host.id(),
          new ScenarioHost(
              byId.size() + 1,
              names.get(byId.size()),
              region,
              labels,
              1,
              new TreeMap<>(host.relay() ? Map.of() : Map.of("relay.enabled", "false")),
              host.worker() ? WorkerSpec.PLAIN : null));
    }
  }

  /**
   * Returns an unused name. Hosts and regions share a namespace in a scenario, while real names may
   * repeat.
   */
  static String unique(String wanted, String prefix, Set<String> taken) {
    String name =
        Scenarios.isName(wanted)
            ? wanted
            : stem(prefix + "-" + wanted.replaceAll("[^A-Za-z0-9._-]", "-"));
    String stem = stem(name);
    for (int copy = 2; !taken.add(name); copy++) {
      name = stem + "." + copy;
    }
    return name;
  }

  /** Truncates a name to leave room for a suffix within 63 characters. */
  private static String stem(String name) {
    return name.substring(0, Math.min(name.length(), 58));
  }

  List<TopologyHostView> views() {
    return views;
  }

  Stream<TopologyHostView> present() {
    return views.stream().filter(TopologyHostView::present);
  }

  List<ScenarioHost> all() {
    return List.copyOf(byId.values());
  }

  ScenarioHost of(TopologyHostView host) {
    return Objects.requireNonNull(byId.get(host.id()));
  }

  /** The scenario's numbers for these hosts in ascending order, omitting hosts that have left. */
  List<Integer> numbers(Stream<String> ids) {
    return ids.map(byId::get)
        .filter(Objects::nonNull)
        .map(ScenarioHost::number)
        .distinct()
        .sorted()
        .toList();
  }
}
