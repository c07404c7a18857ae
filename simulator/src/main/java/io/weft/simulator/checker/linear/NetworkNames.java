package io.weft.simulator.checker.linear;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Models a network name, which belongs to at most one network. Each operation returns the ID of the
 * network that it created, removed or read, or null if there was none. The state is that ID, {@link
 * #FREE}, or {@link #TAKEN} if an indeterminate create left the ID unknown.
 */
public final class NetworkNames implements SequentialModel<String> {
  public static final String CREATE = "create-network";

  public static final String REMOVE = "remove-network";

  public static final String READ = "read-network";

  private static final String FREE = "";
  private static final String TAKEN = "?";

  /**
   * IDs returned by completed creates. IDs are unique, so an indeterminate create has none of them.
   */
  private final Set<String> made;

  public NetworkNames() {
    this(Set.of());
  }

  private NetworkNames(Set<String> made) {
    this.made = made;
  }

  @Override
  public NetworkNames among(List<Call> calls) {
    return new NetworkNames(
        calls.stream()
            .filter(call -> call.f().equals(CREATE) && !call.answer().isNull())
            .map(call -> id(call.answer()))
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  @Override
  public String initial() {
    return FREE;
  }

  @Override
  public boolean knows(String f) {
    return f.equals(CREATE) || f.equals(REMOVE) || f.equals(READ);
  }

  @Override
  public boolean readsOnly(String f) {
    return f.equals(READ);
  }

  @Override
  public Optional<String> step(String state, Call call) {
    boolean free = state.equals(FREE);
    JsonNode answer = call.answer();
    return switch (call.f()) {
      case CREATE -> {
        if (call.returned() == null) {
          yield Optional.of(free ? TAKEN : state);
        }
        yield free == answer.isNull() ? Optional.empty() : Optional.of(free ? id(answer) : state);
      }
      case REMOVE ->
          call.returned() == null || isThere(state, answer) ? Optional.of(FREE) : Optional.empty();
      case READ ->
          isThere(state, answer) ? Optional.of(free ? FREE : id(answer)) : Optional.empty();
      default ->
          throw new IllegalArgumentException(
              "unsupported operation on a network name: " + call.f());
    };
  }

  /** Whether a result is consistent with the state. */
  private boolean isThere(String state, JsonNode answer) {
    return state.equals(FREE)
        ? answer.isNull()
        : !answer.isNull()
            && (state.equals(TAKEN) ? !made.contains(id(answer)) : state.equals(id(answer)));
  }

  private static String id(JsonNode answer) {
    return answer.asString("");
  }
}
