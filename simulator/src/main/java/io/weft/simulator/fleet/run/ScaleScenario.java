package io.weft.simulator.fleet.run;

import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** A mass join, after which each host attaches ten endpoints. */
final class ScaleScenario {
  private static final int FIRST_HOSTS = 5;
  private static final int JOINS_PER_SECOND = 50;
  private static final int ATTACHING_HOSTS_PER_SECOND = 250;

  private ScaleScenario() {}

  static Scenario of(int hosts, int hostsPerNetwork) {
    List<String> lines = new ArrayList<>();
    lines.add("hosts: " + hosts);
    lines.add("duration: 1h"); // an upper bound: each phase ends once it has converged
    lines.add("config: {mesh: {tunnelIdle: 20s}}");
    lines.add("expect: {convergedWithin: 240s}");
    lines.add("faults:");
    int second = 8;
    for (List<Integer> group : groups(FIRST_HOSTS + 1, hosts, JOINS_PER_SECOND)) {
      lines.add("- {at: %ds, join: {hosts: %s}}".formatted(second++, group));
    }
    lines.add("workload:");
    List<List<Integer>> networks = groups(1, hosts, hostsPerNetwork);
    for (int n = 0; n < networks.size(); n++) {
      List<Integer> group = networks.get(n);
      lines.add(
          "- {at: 5s, createNetwork: {name: n%d, subnet: 10.%d.0.0/%d}}"
              .formatted(n, 32 + n, networks.size() == 1 ? 12 : 16));
      lines.add(
          "- {at: %ds, attach: {network: n%d, perHost: 10, hosts: %s}}"
              .formatted(second + 12 + group.getFirst() / ATTACHING_HOSTS_PER_SECOND, n, group));
    }
    lines.add("- {at: %ds, rotateTunnelKeys: {}}".formatted(second + 37));
    return switch (Scenarios.parse("scale.yaml", String.join("\n", lines))) {
      case ScenarioResult.Valid valid -> valid.scenario();
      case ScenarioResult.Invalid invalid ->
          throw new IllegalArgumentException(invalid.errors().toString());
    };
  }

  /** Splits a range of host numbers, including both ends. */
  static List<List<Integer>> groups(int first, int last, int size) {
    return IntStream.rangeClosed(first, last).boxed().gather(Gatherers.windowFixed(size)).toList();
  }
}
