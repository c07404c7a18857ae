package io.weft.simulator.fleet.faults;

import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.RelayGraph;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FaultText;
import io.weft.simulator.scenario.Protocol;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records a fault in the history in the chaos suite's format, so that its checkers can excuse the
 * effects.
 */
record FaultLines(Fleet fleet, FaultSpec fault, int number) {
  /** Records the injection. */
  static FaultLines struck(Fleet fleet, FaultSpec fault, int number) {
    FaultLines lines = new FaultLines(fleet, fault, number);
    ObjectNode value = lines.value(FaultSpan.STRIKES).put("text", FaultText.of(fault));
    if (lines.mayMeetDetours()
        && !fleet.hosts().stream().allMatch(host -> host.kernel().paths().allHome())) {
      value.put(FaultSpan.DETOURS, true);
    }
    switch (fault.effect()) {
      case Effect.Partition _, Effect.Flap _ ->
          lines.name(value.putArray("groups"), fault.effect().groups());
      case Effect.Block block ->
          lines.nameHosts(
              value.putArray("hosts"), block.groups().stream().flatMap(List::stream).toList());
      default -> lines.nameHosts(value.putArray("hosts"), fault.hosts());
    }
    fleet.history().fault(lines.kind(), value);
    return lines;
  }

  /**
   * Whether frames may take indirect routes during the fault. A history records no routes, so
   * {@code FrameWatch} checks such frames hop by hop.
   */
  private boolean mayMeetDetours() {
    return !fleet.scenario().nats().isEmpty()
        || !fleet.scenario().links().isEmpty()
        || fleet.hosts().stream().anyMatch(RelayGraph::isGateway)
        || fleet
            .disruptions()
            .recent(other ->
                !other.fault().equals(fault)
                    && (other.fault().kind().cuts() || other.is(FaultKind.LOSS, FaultKind.DELAY)));
  }

  void lifted() {
    fleet.history().fault("lifted", value(FaultSpan.LIFTS));
  }

  private ObjectNode value(String key) {
    return JsonNodeFactory.instance.objectNode().put(key, kind()).put(FaultSpan.NUMBER, number);
  }

  private String kind() {
    return switch (fault.effect()) {
      case Effect.Crash f when f.loseUnsynced() || f.tornWrite() -> "powercut";
      case Effect.Crash _ -> "kill";
      case Effect.Block f -> f.protocol() == Protocol.TCP ? "partition-tcp" : "partition-udp";
      case Effect.ClockJump _, Effect.ClockDrift _ -> "clock-wrong";
      case Effect.Loss _ -> "messages-lost";
      case Effect.SlowDisk _ -> "slow";
      case Effect.FullDisk _ -> "full";
      case Effect.CorruptFile _ -> "bitrot";
      case Effect.DiskCopy f when f.kind() == FaultKind.RESTORE || f.kind() == FaultKind.MIGRATE ->
          "powercut";
      case Effect.Upgrade _ -> "roll";
      case Effect.Address _ -> "renumber";
      default -> fault.kind().key();
    };
  }

  private void name(ArrayNode names, List<List<Integer>> groups) {
    groups.forEach(group -> nameHosts(names.addArray(), group));
  }

  private void nameHosts(ArrayNode names, List<Integer> hosts) {
    hosts.forEach(host -> names.add(fleet.host(host).spec.name()));
  }
}
