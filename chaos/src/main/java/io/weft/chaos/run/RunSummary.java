package io.weft.chaos.run;

import io.weft.simulator.checker.Verdict;
import io.weft.simulator.figures.Quantile;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Totals over all parts of a run.
 *
 * @param rounds how many completed
 * @param held how many passed without gaps
 * @param faults how many were injected
 * @param verdicts by checker
 * @param figures the workload's measurements: the maximum of times, and the sum of others
 * @param outcome unknown if there is no violation, but a gap or no round
 * @param writeless the write outage by kind of fault, for faults that left a quorum
 * @param ok whether there was no violation
 * @param command repeats the run
 */
public record RunSummary(
    String workload,
    String nemesis,
    long seed,
    int hosts,
    int parts,
    int rounds,
    int wanted,
    int held,
    long faults,
    long calls,
    long answered,
    long unknown,
    double seconds,
    SortedMap<String, Writeless> writeless,
    List<Violation> violations,
    List<String> gaps,
    SortedMap<String, RoundResult.Said> verdicts,
    SortedMap<String, Long> figures,
    Verdict.Outcome outcome,
    boolean ok,
    String report,
    String command) {

  /** The metric that counts the parts that ended in a harness error. */
  public static final String ERRORS = "errors";

  /** Milliseconds without an acknowledged write. */
  public record Writeless(int faults, double median, double p99, double longest) {
    static Writeless of(List<Double> millis) {
      List<Double> sorted = millis.stream().sorted().toList();
      return new Writeless(
          sorted.size(),
          sorted.get(Quantile.index(sorted.size(), 0.5)),
          sorted.get(Quantile.index(sorted.size(), 0.99)),
          sorted.getLast());
    }
  }

  /** An invariant violation in one round. */
  public record Violation(int round, String invariant, String detail) {}

  /**
   * Summarizes the rounds in a run directory. A part's error is a gap until a later part has done a
   * round.
   */
  static RunSummary of(
      String folder, RunPlan plan, List<RoundResult> rounds, SortedMap<Integer, String> errors) {
    SortedMap<String, List<Double>> waits = new TreeMap<>();
    List<Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    SortedMap<String, RoundResult.Said> verdicts = new TreeMap<>();
    SortedMap<String, Long> figures = new TreeMap<>();
    long faults = 0;
    long calls = 0;
    long answered = 0;
    long unknown = 0;
    double seconds = 0;
    int parts = 0;
    for (RoundResult round : rounds) {
      @Nullable Double wait = round.writelessMillis();
      if (wait != null) {
        waits.computeIfAbsent(round.faults(), _ -> new ArrayList<>()).add(wait);
      }
      for (Verdict.Violation violation : round.violations()) {
        violations.add(new Violation(round.round(), violation.invariant(), violation.detail()));
      }
      round.gaps().forEach(gap -> gaps.add("round " + round.round() + ": " + gap));
      SortedMap<String, RoundResult.Said> said = round.verdicts();
      SortedMap<String, Long> measured = round.figures();
      if (said != null && measured != null) {
        said.forEach((checker, one) -> verdicts.merge(checker, one, RoundResult.Said::and));
        measured.forEach((name, one) ->
            figures.merge(name, one, name.endsWith("Millis") ? Math::max : Long::sum));
      }
      faults +=
          Stream.of(round.faults().split("\\+", -1))
              .filter(kind -> !kind.isEmpty() && !kind.equals("none"))
              .count();
      calls += round.calls();
      answered += round.answered();
      unknown += round.unknown();
      seconds += round.seconds();
      parts = Math.max(parts, round.part());
    }
    errors.tailMap(parts).forEach((part, what) -> gaps.add("part " + part + ": " + what));
    if (!errors.isEmpty()) {
      figures.put(ERRORS, (long) errors.size());
    }
    SortedMap<String, Writeless> writeless = new TreeMap<>();
    waits.forEach((kind, millis) -> writeless.put(kind, Writeless.of(millis)));
    Verdict.Outcome outcome =
        Verdict.of(
                "run",
                rounds.stream().flatMap(round -> round.violations().stream()).toList(),
                gaps,
                rounds.size())
            .outcome();
    // A time limit is not kept: such a run is repeated as far as it came, with what it failed to
    // do.
    int tried = rounds.size() + (outcome == Verdict.Outcome.UNKNOWN ? 1 : 0);
    RunPlan again = plan.rounds() == RunPlan.MAX_ROUNDS ? plan.withRounds(tried) : plan;
    return new RunSummary(
        plan.workload(),
        plan.nemesis(),
        plan.seed(),
        plan.hosts(),
        parts,
        rounds.size(),
        plan.rounds(),
        (int) rounds.stream().filter(round -> round.outcome() == Verdict.Outcome.VALID).count(),
        faults,
        calls,
        answered,
        unknown,
        seconds,
        writeless,
        violations,
        gaps,
        verdicts,
        figures,
        outcome,
        violations.isEmpty(),
        folder,
        again.command());
  }
}
