package io.weft.simulator.fleet.faults;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.RelayGraph;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.scenario.FaultHosts;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FaultText;
import io.weft.simulator.scenario.Protocol;
import java.util.List;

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
    switch (fault) {
      case FaultSpec.Partition f -> lines.name(value.putArray("groups"), f.groups());
      case FaultSpec.Flap f -> lines.name(value.putArray("groups"), f.groups());
      case FaultSpec.Block f ->
          lines.nameHosts(
              value.putArray("hosts"), f.between().stream().flatMap(List::stream).toList());
      default -> lines.nameHosts(value.putArray("hosts"), FaultHosts.of(fault));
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
            .recent(
                other ->
                    !other.fault().equals(fault)
                        && (other.fault().kind().cuts()
                            || other.is(FaultKind.LOSS, FaultKind.DELAY)));
  }

  /** False for an instantaneous fault. */
  boolean lasts() {
    return switch (fault.kind()) {
      case CLOCK_JUMP, CORRUPT_FILE, LEAVE, JOIN, WIPE, UPGRADE, ADDRESS -> false;
      case SNAPSHOT, RESTORE, CLONE, MIGRATE, REBIND -> false;
      default -> true;
    };
  }

  void lifted() {
    fleet.history().fault("lifted", value(FaultSpan.LIFTS));
  }

  private ObjectNode value(String key) {
    return JsonNodeFactory.instance.objectNode().put(key, kind()).put(FaultSpan.NUMBER, number);
  }

  private String kind() {
    return switch (fault) {
      case FaultSpec.Crash f when f.loseUnsynced() || f.tornWrite() -> "powercut";
      case FaultSpec.Crash _ -> "kill";
      case FaultSpec.Block f -> f.protocol() == Protocol.TCP ? "partition-tcp" : "partition-udp";
      case FaultSpec.ClockJump _, FaultSpec.ClockDrift _ -> "clock-wrong";
      case FaultSpec.Loss _ -> "messages-lost";
      case FaultSpec.SlowDisk _ -> "slow";
      case FaultSpec.FullDisk _ -> "full";
      case FaultSpec.CorruptFile _ -> "bitrot";
      case FaultSpec.DiskCopy f
          when f.kind() == FaultKind.RESTORE || f.kind() == FaultKind.MIGRATE ->
          "powercut";
      case FaultSpec.Upgrade _ -> "roll";
      case FaultSpec.Address _ -> "renumber";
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
