package io.weft.simulator.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects a history. Several clients may record at once (each under a process id of its own);
 * lines are numbered in the order in which they arrive.
 */
public final class HistoryRecorder {
  private final LongSupplier clockNanos;
  private final HistoryRules rules = new HistoryRules();
  private final List<Operation> operations = new ArrayList<>();
  private long drained;

  /**
   * A recorder that stamps each line.
   *
   * @param clockNanos nanoseconds since the run began, never going back
   */
  public HistoryRecorder(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  /** The process asks for something. */
  public void invoke(String process, String f, @Nullable JsonNode value) {
    add(process, OperationType.INVOKE, f, value, null);
  }

  /** It was done. */
  public void ok(String process, String f, @Nullable JsonNode value) {
    add(process, OperationType.OK, f, value, null);
  }

  /** It was surely not done. */
  public void fail(String process, String f, String error) {
    add(process, OperationType.FAIL, f, null, error);
  }

  /** It may or may not have been done; no process but the nemesis may be used again. */
  public void info(String process, String f, String error) {
    add(process, OperationType.INFO, f, null, error);
  }

  /** The nemesis has done something. */
  public void fault(String f, JsonNode value) {
    invoke(Operation.NEMESIS, f, value);
    ok(Operation.NEMESIS, f, value);
  }

  /** The time that a line would be stamped with now, in nanoseconds. */
  public long nowNanos() {
    return clockNanos.getAsLong();
  }

  /** Hands over what was recorded and forgets it; the lines that follow are numbered on. */
  public synchronized List<Operation> drain() {
    List<Operation> taken = history();
    drained += taken.size();
    operations.clear();
    rules.forgetRetired();
    return taken;
  }

  /** What was recorded so far, and not drained. */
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
