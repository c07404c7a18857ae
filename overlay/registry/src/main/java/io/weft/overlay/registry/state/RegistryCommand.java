package io.weft.overlay.registry.state;

import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.proto.Command;

/**
 * An entry of the Raft log. To add one, add its message to {@code registry.proto} and a record to
 * its resource's class, such as {@code NetworkCommands}.
 */
public interface RegistryCommand {
  /** Whether a voter may propose this command for another host. */
  boolean permits(Requester from);

  /** Applies this command. It must be deterministic, and must change nothing if it refuses. */
  CommandResult apply(RegistryData data);

  void encode(Command.Builder envelope);

  /** Every new command, field, enum value or raised limit must declare its feature level here. */
  default Capability requirement() {
    return Capability.BASIC;
  }

  /** Emits this command's events after it succeeded. */
  default void announce(CommandOutcome outcome) {}

  /** The advice for the user after a timeout, when the command may still commit. */
  default String retryAdvice() {
    return "check with 'weft events'; it is safe to retry";
  }
}
