package io.weft.chaos.workload;

import io.weft.node.api.ApiException;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.OperationType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Sends requests sequentially and records them in the history. After an unknown outcome it
 * continues under a new ID. Not thread-safe.
 */
public final class Client {
  private final HistoryRecorder recorder;
  private final Acknowledged acknowledged;
  private final String name;
  private int lives;

  /**
   * Creates a client.
   *
   * @param name the unique prefix of its process IDs in the history
   */
  Client(HistoryRecorder recorder, Acknowledged acknowledged, String name) {
    this.recorder = recorder;
    this.acknowledged = acknowledged;
    this.name = name;
  }

  private String process() {
    return lives == 0 ? name : name + "." + lives;
  }

  /**
   * Performs and records a write.
   *
   * @param call returns the response for the history, or throws {@link ApiException}
   */
  OperationType write(String f, JsonNode asked, Supplier<@Nullable JsonNode> call) {
    long askedNanos = System.nanoTime();
    OperationType told = ask(f, asked, call);
    if (told == OperationType.OK) {
      acknowledged.add(askedNanos, System.nanoTime());
    }
    return told;
  }

  /** Performs an operation, records it in the history, and returns its outcome. */
  OperationType ask(String f, JsonNode asked, Supplier<@Nullable JsonNode> call) {
    recorder.invoke(process(), f, asked);
    try {
      recorder.ok(process(), f, call.get());
      return OperationType.OK;
    } catch (ApiException e) {
      if (surelyNotDone(e)) {
        recorder.fail(process(), f, e.line());
        return OperationType.FAIL;
      }
      recorder.info(process(), f, e.line());
      lives++;
      return OperationType.INFO;
    }
  }

  /**
   * Whether an error proves that the request had no effect. An unrecognized error means an unknown
   * outcome.
   */
  private static boolean surelyNotDone(ApiException e) {
    return switch (e.kind()) {
      case USAGE, NOT_FOUND_OR_FALSE, NOT_PERMITTED -> true;
      case UNREACHABLE ->
          e.line().startsWith("no agent is running") || e.line().startsWith("there is no agent");
      case REFUSED -> e.line().startsWith("nothing was changed");
    };
  }
}
