package io.weft.chaos.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.Fault;
import java.util.Collection;
import java.util.List;

/**
 * What the nemesis does, as a history's line says it.
 *
 * @param f the operation's name
 * @param value whom it strikes
 */
public record Act(String f, JsonNode value) {
  static Act of(Fault fault) {
    return new Act(fault.f(), fault.toJson());
  }

  /** The same, with one thing more said. */
  Act with(String key, String text) {
    return new Act(f, ((ObjectNode) value).deepCopy().put(key, text));
  }

  /** The same, with a flag set. */
  Act flagged(String key) {
    return new Act(f, ((ObjectNode) value).deepCopy().put(key, true));
  }

  /** The same, with one number more. */
  Act with(String key, int number) {
    return new Act(f, ((ObjectNode) value).deepCopy().put(key, number));
  }

  /** The same, by which the hosts with these identities leave or are removed. */
  Act parting(Collection<String> nodes) {
    ObjectNode said = ((ObjectNode) value).deepCopy();
    nodes.forEach(said.putArray(AddressCalls.PARTING)::add);
    return new Act(f, said);
  }

  static Act on(String f, List<String> hosts) {
    ObjectNode value = JsonNodeFactory.instance.objectNode();
    ArrayNode all = value.putArray("hosts");
    hosts.forEach(all::add);
    return new Act(f, value);
  }
}
