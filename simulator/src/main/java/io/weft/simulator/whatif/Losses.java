package io.weft.simulator.whatif;

import io.weft.overlay.agent.routing.Routing;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.ScenarioHost;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists what a cluster can lose, with the likely worst first. */
final class Losses {
  private Losses() {}

  /** With {@code grouped}, one host stands for all with the same place, role and endpoints. */
  static List<Loss> of(SteadyState state, Baseline baseline, boolean grouped) {
    Map<String, List<String>> regions = new TreeMap<>();
    Map<String, List<String>> zones = new TreeMap<>();
    Map<Object, List<String>> groups = new LinkedHashMap<>();
    for (ScenarioHost host : state.scenario().hosts()) {
      String name = host.name();
      if (!baseline.hosts().contains(name)) {
        continue;
      }
      String region = host.allLabels().getOrDefault(Routing.REGION_LABEL, "");
      String zone = host.labels().getOrDefault(Routing.ZONE_LABEL, "");
      if (!region.isEmpty()) {
        add(regions, region, name);
      }
      if (!zone.isEmpty()) {
        add(zones, region.isEmpty() ? zone : region + "/" + zone, name);
      }
      add(groups, grouped && !hasRole(baseline, name) ? traits(state, host) : name, name);
    }
    List<Loss> losses = new ArrayList<>();
    regions.forEach((name, hosts) -> losses.add(new Loss("region", name, hosts, List.of())));
    zones.forEach((name, hosts) -> losses.add(new Loss("zone", name, hosts, List.of())));
    groups.values().stream()
        .sorted(Comparator.comparing(hosts -> !hasRole(baseline, hosts.getFirst())))
        .map(hosts ->
            new Loss(
                baseline.relays().contains(hosts.getFirst()) ? "relay" : "host",
                hosts.getFirst(),
                hosts.subList(0, 1),
                hosts.subList(1, hosts.size())))
        .forEach(losses::add);
    return losses;
  }

  private static <K> void add(Map<K, List<String>> groups, K key, String host) {
    groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(host);
  }

  private static boolean hasRole(Baseline baseline, String host) {
    return baseline.voters().contains(host) || baseline.relays().contains(host);
  }

  private static List<List<Integer>> sides(FaultSpec fault) {
    return fault.hosts().isEmpty() ? fault.effect().groups() : List.of(fault.hosts());
  }

  private static List<Object> traits(SteadyState state, ScenarioHost host) {
    return List.of(
        host.allLabels(),
        host.config(),
        state.attachments(host.number()),
        state.scenario().faults().stream()
            .map(fault -> sides(fault).stream().map(side -> side.contains(host.number())).toList())
            .toList(),
        state.scenario().nats().stream()
            .filter(nat -> nat.hosts().contains(host.number()))
            .toList());
  }
}
