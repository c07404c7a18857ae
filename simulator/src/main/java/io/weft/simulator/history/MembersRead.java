package io.weft.simulator.history;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * One host's membership view: the result of the operation {@value #F}.
 *
 * @param observer the queried host
 * @param states by member name: alive, suspect, failed or left
 */
public record MembersRead(String observer, SortedMap<String, String> states) {
  /** The operation's name in a history. */
  public static final String F = "members";

  public MembersRead {
    states = Collections.unmodifiableSortedMap(new TreeMap<>(states));
  }

  /** {@code {"observer":"h1","members":{"h1":"alive"}}}. */
  public JsonNode toJson() {
    ObjectNode node = JsonNodeFactory.instance.objectNode();
    node.put("observer", observer);
    ObjectNode members = node.putObject("members");
    states.forEach(members::put);
    return node;
  }

  /** Parses an operation's value; empty if it is not a membership view. */
  public static Optional<MembersRead> of(@Nullable JsonNode value) {
    if (value == null || !value.path("observer").isString() || !value.path("members").isObject()) {
      return Optional.empty();
    }
    SortedMap<String, String> states = new TreeMap<>();
    for (var entry : value.path("members").properties()) {
      states.put(entry.getKey(), entry.getValue().asString(""));
    }
    return Optional.of(new MembersRead(value.path("observer").asString(""), states));
  }
}
