package io.weft.chaos.scenario;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LabCluster;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.lab.NatOptions;
import io.weft.simulator.network.NatProfile;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A lab shaped like a scenario. The scenario's host numbers may have gaps; the lab's have none. */
record ScenarioLab(Scenario scenario, LabCluster cluster) implements AutoCloseable {
  static ScenarioLab up(String name, Scenario scenario) {
    return new ScenarioLab(
        scenario,
        LabCluster.up(name, scenario.hosts().size(), outfit(scenario), options(scenario)));
  }

  private static ClusterSpec outfit(Scenario scenario) {
    Set<ClusterSpec.Part> parts = EnumSet.noneOf(ClusterSpec.Part.class);
    for (FaultSpec fault : scenario.faults()) {
      switch (fault.effect()) {
        case Effect.ClockJump _ -> parts.add(ClusterSpec.Part.CLOCKS);
        case Effect.Crash crash when crash.loseUnsynced() -> parts.add(ClusterSpec.Part.DISKS);
        default -> {}
      }
    }
    return new ClusterSpec(parts, null);
  }

  private static List<String> options(Scenario scenario) {
    List<Integer> numbers = numbers(scenario);
    List<String> options = new ArrayList<>(List.of("--underlay-mtu=" + scenario.network().mtu()));
    scenario.config().forEach((key, value) -> options.add("--set=" + key + "=" + value));
    for (ScenarioHost host : scenario.hosts()) {
      int position = numbers.indexOf(host.number()) + 1;
      host.config()
          .forEach((key, value) -> options.add("--set=%d:%s=%s".formatted(position, key, value)));
      host.allLabels()
          .forEach((key, value) -> options.add("--label=%d:%s=%s".formatted(position, key, value)));
    }
    for (NatProfile nat : scenario.nats()) {
      List<Integer> lan = nat.hosts().stream().map(host -> numbers.indexOf(host) + 1).toList();
      options.add(
          "--nat="
              + new NatOptions(
                  lan,
                  nat.randomPorts(),
                  nat.doubled(),
                  nat.udp(),
                  (int) (nat.timeoutMillis() / 1000)));
    }
    return options;
  }

  private static List<Integer> numbers(Scenario scenario) {
    return scenario.hosts().stream().map(ScenarioHost::number).toList();
  }

  List<Integer> numbers() {
    return numbers(scenario);
  }

  String name(int number) {
    return cluster.hosts().get(numbers().indexOf(number));
  }

  int number(String name) {
    return numbers().get(cluster.hosts().indexOf(name));
  }

  List<String> names(List<Integer> numbers) {
    return numbers.stream().map(this::name).toList();
  }

  /** The hosts whose agents are neither dead nor frozen. */
  List<String> running() {
    return cluster.in(cluster.hosts(), Set.of(LiveCluster.State.RUNNING));
  }

  @Override
  public void close() {
    cluster.close();
  }
}
