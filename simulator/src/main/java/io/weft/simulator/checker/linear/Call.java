package io.weft.simulator.checker.linear;

import io.weft.simulator.history.Operation;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/**
 * One operation on one object.
 *
 * @param invoked the invocation, with the value {@code [key, argument]}
 * @param returned the completion, with {@code [key, result]} or no value; null if the operation may
 *     take effect at any later time, or never
 */
public record Call(Operation invoked, @Nullable Operation returned) {
  /** The operation's name. */
  public String f() {
    return invoked.f();
  }

  /** JSON null if there is no argument. */
  public JsonNode argument() {
    return part(invoked);
  }

  /** JSON null if there is no result. */
  public JsonNode answer() {
    return returned == null ? NullNode.getInstance() : part(returned);
  }

  private static JsonNode part(Operation line) {
    JsonNode value = line.value();
    return value == null ? NullNode.getInstance() : value.path(1);
  }
}
