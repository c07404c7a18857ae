package io.weft.chaos.run;

import io.weft.chaos.workload.Workload;
import io.weft.chaos.workload.Workloads;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.RoundMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One checker's result from rechecking one part of a stored run.
 *
 * @param run its directory
 */
public record CheckResult(
    String run, int part, String checker, Verdict.Outcome outcome, long judged, Verdict verdict) {
  /** One round's verdicts. A checker with nothing to check reports a gap, never a pass. */
  static List<Verdict> of(Workload workload, List<Operation> history) {
    List<Verdict> verdicts = new ArrayList<>();
    for (Checker checker : workload.checkers()) {
      Verdict verdict = checker.check(history);
      if (verdict.outcome() != Verdict.Outcome.UNKNOWN || !verdict.gaps().isEmpty()) {
        verdicts.add(verdict);
      } else if (RoundMark.number(history)
          > 0) { // an older run did not ask what newer checkers need
        verdicts.add(
            Verdict.of(
                checker.name(),
                List.of(),
                List.of("'" + checker.name() + "' had nothing to check"),
                0));
      }
    }
    return verdicts;
  }

  /**
   * Rechecks a stored run, round by round.
   *
   * @throws ApiException of kind USAGE if a history is malformed
   */
  public static List<CheckResult> again(RunDirectory run) throws IOException {
    Workload workload = Workloads.named(run.plan().workload());
    List<RoundResult> rounds = run.rounds();
    int lastDone = rounds.isEmpty() ? 0 : rounds.getLast().part();
    int parts = Math.max(run.parts(), lastDone);
    // As in the summary: an error counts until a later part has done a round.
    Map<Integer, String> errors = run.errors().tailMap(lastDone);
    List<CheckResult> all = new ArrayList<>();
    for (int part = 1; part <= parts; part++) {
      Map<String, Verdict> byChecker = new LinkedHashMap<>();
      Consumer<Verdict> add =
          verdict -> byChecker.merge(verdict.checker(), verdict, CheckResult::both);
      // The expected line counts of the recorded rounds not yet read.
      Map<Integer, Integer> missing = new TreeMap<>();
      for (RoundResult round : rounds) {
        if (round.part() == part) {
          missing.put(round.round(), round.lines());
          round.violations().stream()
              .filter(v -> v.invariant().equals(RoundResult.LIVENESS))
              .forEach(v -> add.accept(Verdict.of(RoundResult.LIVENESS, List.of(v), List.of(), 0)));
        }
      }
      // Of a round that an older build has kept, only half a line shows that its end is lost.
      AtomicBoolean lastHasNoLength = new AtomicBoolean();
      run.histories(
          part,
          history -> {
            int number = RoundMark.number(history);
            // The next part repeated an interrupted round, so its gaps do not count.
            boolean counts = number == 0 || missing.containsKey(number);
            int lines = missing.getOrDefault(number, 0);
            lastHasNoLength.set(counts && lines == 0);
            if (history.size() < lines) {
              add.accept(lacks("the history of round " + number + " is truncated"));
            }
            missing.keySet().removeIf(round -> number == 0 || round == number);
            of(workload, history).stream()
                .filter(verdict -> counts || !verdict.violations().isEmpty())
                .forEach(add);
          });
      if (lastHasNoLength.get() && run.isCutOff(part)) {
        add.accept(
            lacks("the history ends in a partial line, which may belong to a completed round"));
      }
      missing
          .keySet()
          .forEach(round -> add.accept(lacks("round " + round + " is not in the history")));
      String error = errors.get(part);
      if (error != null) {
        add.accept(Verdict.of("run", List.of(), List.of(error), 0));
      }
      for (Verdict v : byChecker.values()) {
        all.add(
            new CheckResult(run.path().toString(), part, v.checker(), v.outcome(), v.judged(), v));
      }
    }
    return all;
  }

  private static Verdict lacks(String what) {
    return Verdict.of("history", List.of(), List.of(what), 0);
  }

  private static Verdict both(Verdict one, Verdict other) {
    return Verdict.of(
        one.checker(),
        Stream.concat(one.violations().stream(), other.violations().stream()).toList(),
        Stream.concat(one.gaps().stream(), other.gaps().stream()).toList(),
        one.judged() + other.judged());
  }
}
