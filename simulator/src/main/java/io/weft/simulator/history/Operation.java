package io.weft.simulator.history;

import io.weft.security.PublicApi;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One line of a history.
 *
 * @param index consecutive, from 0
 * @param timeNanos since the run began; virtual in the simulator, monotonic in chaos runs
 * @param process a client ID, or {@link #NEMESIS}
 * @param type invocation or outcome
 * @param f the operation's name, such as {@code members} or {@code partition}
 * @param value the argument or result; may be null
 * @param error the cause of a failed or indeterminate outcome; otherwise null
 */
@PublicApi
public record Operation(
    long index,
    long timeNanos,
    String process,
    OperationType type,
    String f,
    @Nullable JsonNode value,
    @Nullable String error) {

  /** The process that injects and lifts faults. */
  public static final String NEMESIS = "nemesis";
}
