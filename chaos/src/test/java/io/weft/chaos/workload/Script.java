package io.weft.chaos.workload;

import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.RoundMark;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A round's history on hosts a, b and c, written by hand; times are seconds. */
final class Script {
  static final long SECOND = 1_000_000_000L;

  private final AtomicLong clock = new AtomicLong();
  private final HistoryRecorder recorder = new HistoryRecorder(clock::get);

  Script() {
    RoundMark.record(recorder, List.of("a", "b", "c"), 1);
  }

  static ObjectNode json(String text) {
    try {
      return (ObjectNode) new JsonMapper().readTree(text.replace('\'', '"'));
    } catch (JacksonException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  void strike(int at, String f, String value) {
    done(at, Operation.NEMESIS, f, json(value).put(FaultSpan.STRIKES, f));
  }

  void lift(int at, String f, String value) {
    done(at, Operation.NEMESIS, f, json(value).put(FaultSpan.LIFTS, f));
  }

  void told(int at, String f, JsonNode value) {
    clock.set(at * SECOND);
    recorder.invoke("client", f, null);
    recorder.ok("client", f, value);
  }

  private void done(int at, String process, String f, JsonNode value) {
    clock.set(at * SECOND);
    recorder.invoke(process, f, value);
    recorder.ok(process, f, value);
  }

  List<Operation> history() {
    return recorder.history();
  }

  /** The outcome, and then each violation and gap. */
  String checkedBy(Checker checker) {
    Verdict verdict = checker.check(recorder.history());
    StringBuilder text = new StringBuilder(verdict.outcome().name());
    verdict
        .violations()
        .forEach(v -> text.append("; ").append(v.invariant()).append(' ').append(v.detail()));
    verdict.gaps().forEach(gap -> text.append("; ").append(gap));
    return text.toString();
  }
}
