package io.weft.simulator.checker.linear;

import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Jepsen's register with {@code read}, {@code write} and {@code cas}. The latter takes {@code
 * [expected, new]}, and is recorded as {@code fail} on a mismatch. The state is JSON text, so
 * numbers compare equal across Java types.
 */
public final class RegisterModel implements SequentialModel<String> {
  private static final String READ = "read";
  private static final String WRITE = "write";
  private static final String CAS = "cas";

  @Override
  public String initial() {
    return "null";
  }

  @Override
  public boolean knows(String f) {
    return f.equals(READ) || f.equals(WRITE) || f.equals(CAS);
  }

  @Override
  public boolean readsOnly(String f) {
    return f.equals(READ);
  }

  @Override
  public Optional<String> step(String state, Call call) {
    return switch (call.f()) {
      case READ ->
          call.returned() == null || state.equals(call.answer().toString())
              ? Optional.of(state)
              : Optional.empty();
      case WRITE -> Optional.of(call.argument().toString());
      case CAS -> {
        JsonNode both = call.argument();
        yield state.equals(both.path(0).toString())
            ? Optional.of(both.path(1).toString())
            : Optional.empty();
      }
      default -> throw new IllegalArgumentException("a register has no operation " + call.f());
    };
  }
}
