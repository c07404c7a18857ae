package io.weft.simulator.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Records a history in arrival order. Thread-safe; each client needs its own process ID. */
public final class HistoryRecorder {
  private final LongSupplier clockNanos;
  private final HistoryRules rules = new HistoryRules();
  private final List<Operation> operations = new ArrayList<>();
  private long drained;

  /**
   * Creates a recorder.
   *
   * @param clockNanos monotonic time since the run began
   */
  public HistoryRecorder(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  public void invoke(String process, String f, @Nullable JsonNode value) {
    add(process, OperationType.INVOKE, f, value, null);
  }

  public void ok(String process, String f, @Nullable JsonNode value) {
    add(process, OperationType.OK, f, value, null);
  }

  /** The operation definitely had no effect. */
  public void fail(String process, String f, String error) {
    add(process, OperationType.FAIL, f, null, error);
  }

  /** The outcome is indeterminate. The process ID must not be reused, unless it is the nemesis. */
  public void info(String process, String f, String error) {
    add(process, OperationType.INFO, f, null, error);
  }

  /** Records a completed nemesis operation. */
  public void fault(String f, JsonNode value) {
    invoke(Operation.NEMESIS, f, value);
    ok(Operation.NEMESIS, f, value);
  }

  /** The current time on the history's clock. */
  public long nowNanos() {
    return clockNanos.getAsLong();
  }

  /** Returns and clears the recorded lines. Numbering continues. */
  public synchronized List<Operation> drain() {
    List<Operation> taken = history();
    drained += taken.size();
    operations.clear();
    rules.forgetRetired();
    return taken;
  }

  /** The lines not yet drained. */
  public synchronized List<Operation> history() {
    return List.copyOf(operations);
  }

  private synchronized void add(
      String process,
      OperationType type,
      String f,
      @Nullable JsonNode value,
      @Nullable String error) {
    Operation operation =
        new Operation(
            drained + operations.size(), clockNanos.getAsLong(), process, type, f, value, error);
    @Nullable String broken = rules.broken(operation);
    if (broken != null) {
      throw new IllegalStateException("this operation " + broken);
    }
    operations.add(operation);
  }
}
