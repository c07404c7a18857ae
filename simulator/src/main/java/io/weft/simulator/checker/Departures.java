package io.weft.simulator.checker;

import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Excuses the endpoints of hosts that leave or are removed. */
final class Departures {
  private Departures() {}

  /**
   * Adds an indeterminate detach for each endpoint of a departing host, and makes that host's later
   * attaches indeterminate.
   */
  static List<Operation> asDetaching(List<Operation> history) {
    List<Operation> lines = new ArrayList<>();
    List<JsonNode> attached = new ArrayList<>();
    Set<String> parted = new TreeSet<>();
    for (Operation line : history) {
      JsonNode value = line.value();
      if (value == null) {
        lines.add(line);
      } else if (line.type() == OperationType.OK && line.f().equals(AddressCalls.ATTACH)) {
        if (parted.contains(host(value))) {
          lines.add(at(line, line.process(), OperationType.INFO, line.f(), value));
        } else {
          attached.add(value);
          lines.add(line);
        }
      } else {
        lines.add(line);
        for (JsonNode node : value.path(AddressCalls.PARTING)) {
          if (parted.add(node.asString(""))) {
            attached.stream()
                .filter(endpoint -> host(endpoint).equals(node.asString("")))
                .map(e -> at(line, "parting", OperationType.INVOKE, AddressCalls.DETACH, e))
                .forEach(lines::add);
          }
        }
      }
    }
    return lines;
  }

  private static String host(JsonNode endpoint) {
    return endpoint.path("host").asString("");
  }

  private static Operation at(
      Operation line, String process, OperationType type, String f, JsonNode value) {
    return new Operation(line.index(), line.timeNanos(), process, type, f, value, null);
  }
}
