package io.weft.chaos.nemesis;

import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.Fault;
import java.util.Collection;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A nemesis operation in the history.
 *
 * @param f its name
 * @param value its targets
 */
public record FaultAction(String f, JsonNode value) {
  static FaultAction of(Fault fault) {
    return new FaultAction(fault.f(), fault.toJson());
  }

  /** A copy with another field. */
  FaultAction with(String key, String text) {
    return new FaultAction(f, ((ObjectNode) value).deepCopy().put(key, text));
  }

  /** A copy of this action with a flag set. */
  FaultAction flagged(String key) {
    return new FaultAction(f, ((ObjectNode) value).deepCopy().put(key, true));
  }

  /** A copy of this action with an additional numeric field. */
  FaultAction with(String key, int number) {
    return new FaultAction(f, ((ObjectNode) value).deepCopy().put(key, number));
  }

  /** A copy of this action, recording that the hosts with these identities leave or are removed. */
  FaultAction parting(Collection<String> nodes) {
    ObjectNode said = ((ObjectNode) value).deepCopy();
    nodes.forEach(said.putArray(AddressCalls.PARTING)::add);
    return new FaultAction(f, said);
  }

  static FaultAction on(String f, List<String> hosts) {
    ObjectNode value = JsonNodeFactory.instance.objectNode();
    ArrayNode all = value.putArray("hosts");
    hosts.forEach(all::add);
    return new FaultAction(f, value);
  }
}
