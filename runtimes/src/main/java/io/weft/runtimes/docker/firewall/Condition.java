package io.weft.runtimes.docker.firewall;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A rule's test of one packet field. A match that Weft does not understand gets a field of its own,
 * named after its text, so it still holds for the same packets in a rule and in its twin.
 */
record Condition(String field, boolean negated, List<Value> values) {
  static final String IN = "in";
  static final String OUT = "out";
  static final String SOURCE = "source";
  static final String DESTINATION = "destination";
  static final String DESTINATION_TYPE = "destination type";
  static final String FAMILY = "family";
  static final String PROTOCOL = "protocol";
  static final String SOURCE_PORT = "source port";
  static final String PORT = "port";

  /** The conntrack state. A new connection to a published port has the state {@code dnat}. */
  static final String STATE = "state";

  static Condition of(String field, boolean negated, List<String> words) {
    return new Condition(
        field,
        negated,
        words.stream()
            .map(Value::parse)
            .flatMap(
                value ->
                    field.equals(STATE) && value.equals(new Value.Name("new"))
                        ? Stream.of(value, new Value.Name("dnat"))
                        : Stream.of(value))
            .toList());
  }

  static Condition opaque(String text, boolean negated) {
    return of(text, negated, List.of("true"));
  }

  /** Tests a packet. A field that the packet omits has a value that no rule lists. */
  boolean holds(Map<String, Value> packet) {
    Value value = packet.get(field);
    return (value != null && covers(value)) != negated;
  }

  boolean covers(Value value) {
    for (Value own : values) {
      if (own.covers(value)) {
        return true;
      }
    }
    return false;
  }
}
