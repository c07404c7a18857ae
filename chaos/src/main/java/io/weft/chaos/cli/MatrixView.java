package io.weft.chaos.cli;

import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunSummary;
import io.weft.node.api.ErrorKind;
import io.weft.node.table.Table;
import io.weft.simulator.checker.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A matrix's results so far.
 *
 * @param left the remaining rounds; a failed run has none
 * @param errors the failures that the next invocation retries
 * @param totals by workload, then overall
 */
record MatrixView(
    int done,
    int left,
    long calls,
    double seconds,
    boolean ok,
    List<String> errors,
    Verdict.Outcome outcome,
    List<Total> totals,
    List<RunSummary> runs) {
  /**
   * Totals over several runs.
   *
   * @param runs those that completed a round
   * @param errors harness errors, including those whose round was repeated
   * @param seconds the rounds' duration, summed over parallel labs
   */
  record Total(
      String workload,
      long runs,
      long rounds,
      long operations,
      long faults,
      long violations,
      long unjudged,
      long errors,
      double seconds) {
    static Total of(String workload, List<RunSummary> runs) {
      return new Total(
          workload,
          runs.stream().filter(run -> run.rounds() > 0).count(),
          runs.stream().mapToLong(RunSummary::rounds).sum(),
          runs.stream().mapToLong(RunSummary::calls).sum(),
          runs.stream().mapToLong(RunSummary::faults).sum(),
          runs.stream().mapToLong(run -> run.violations().size()).sum(),
          runs.stream().mapToLong(run -> run.gaps().size()).sum(),
          runs.stream().mapToLong(run -> run.figures().getOrDefault(RunSummary.ERRORS, 0L)).sum(),
          runs.stream().mapToDouble(RunSummary::seconds).sum());
    }

    /** The overall outcome. A matrix in which no round ran does not pass. */
    Verdict.Outcome outcome() {
      if (violations > 0) {
        return Verdict.Outcome.INVALID;
      }
      return unjudged > 0 || rounds == 0 ? Verdict.Outcome.UNKNOWN : Verdict.Outcome.VALID;
    }
  }

  static MatrixView of(List<RunDirectory> folders, List<String> errors) throws IOException {
    List<RunSummary> runs = new ArrayList<>();
    for (RunDirectory folder : folders) {
      runs.add(folder.summary());
    }
    List<Total> totals = new ArrayList<>();
    runs.stream()
        .collect(Collectors.groupingBy(RunSummary::workload, TreeMap::new, Collectors.toList()))
        .forEach((workload, its) -> totals.add(Total.of(workload, its)));
    Total all = Total.of("all", runs);
    totals.add(all);
    return new MatrixView(
        (int) all.rounds(),
        runs.stream().filter(RunSummary::ok).mapToInt(run -> run.wanted() - run.rounds()).sum(),
        all.operations(),
        all.seconds(),
        all.violations() == 0,
        errors,
        all.outcome(),
        totals,
        runs);
  }

  int exitCode() {
    return ok && !errors.isEmpty() ? ErrorKind.REFUSED.exitCode() : Exit.of(List.of(outcome));
  }

  String text() {
    Table table = new Table("WORKLOAD", "NEMESIS", "ROUNDS", "HELD", "CALLS", "VIOLATIONS");
    for (RunSummary run : runs) {
      table.row(
          run.workload(),
          run.nemesis(),
          run.rounds() + "/" + run.wanted(),
          run.held(),
          run.calls(),
          run.violations().isEmpty() ? null : run.violations().size() + ", see " + run.report());
    }
    Table sums =
        new Table(
            "WORKLOAD",
            "RUNS",
            "ROUNDS",
            "OPERATIONS",
            "FAULTS",
            "VIOLATIONS",
            "UNJUDGED",
            "ERRORS",
            "HOURS");
    for (Total t : totals) {
      String hours =
          String.format(Locale.ROOT, "%.2f", t.seconds() / Duration.ofHours(1).toSeconds());
      sums.row(
          t.workload(),
          t.runs(),
          t.rounds(),
          t.operations(),
          t.faults(),
          t.violations(),
          t.unjudged(),
          t.errors(),
          hours);
    }
    return table.format()
        + "\n"
        + sums.format()
        + "%d rounds in %.1f hours, %d calls: %s; %d left%n"
            .formatted(
                done,
                seconds / Duration.ofHours(1).toSeconds(),
                calls,
                done > 0 ? RunText.word(outcome) : "nothing done yet",
                left)
        + (errors.isEmpty() ? "" : "%d could not be run, see above%n".formatted(errors.size()));
  }
}
