package io.weft.simulator.checker.linear;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The name of a network in the registry: at any time one network has it, or none. {@link #CREATE}
 * answers the id of the network that was made, {@link #REMOVE} of the one that is gone; both answer
 * null where there was nothing to do, because the name was taken, or nobody's. {@link #READ}
 * answers the id of the network that has the name, or null. The state is the network's id, {@link
 * #FREE} when nobody has the name, or {@link #TAKEN} while the id is what only a call without an
 * answer could tell.
 */
public final class NetworkNames implements SequentialModel<String> {
  /** Makes a network of this name. */
  public static final String CREATE = "create-network";

  /** Removes the network of this name. */
  public static final String REMOVE = "remove-network";

  /** Asks for the network of this name. */
  public static final String READ = "read-network";

  private static final String FREE = "";
  private static final String TAKEN = "?";

  /** What calls with an answer have made: no id is given twice, so no other call made these. */
  private final Set<String> made;

  /** Of any name. */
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

  /** Whether an answer names just what is there. */
  private boolean isThere(String state, JsonNode answer) {
    return state.equals(FREE)
        ? answer.isNull()
        : !answer.isNull()
            && (state.equals(TAKEN) ? !made.contains(id(answer)) : state.equals(id(answer)));
  }

  private static String id(JsonNode answer) {
    return answer.asText();
  }
}
