package io.weft.chaos.cli;

import io.weft.chaos.run.RoundResult;
import io.weft.chaos.run.RunFolder;
import io.weft.chaos.run.RunSummary;
import io.weft.chaos.workload.Workloads;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.OutputOption;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.MalformedHistoryException;
import io.weft.simulator.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code weft chaos report}. */
@Command(
    name = "report",
    description = {
      "Sum up a run or a matrix from its folder.",
      "Exit code 0: all held; 1: something did not; 5: of a matrix nothing was done yet."
    },
    footer = {
      "",
      "Examples:",
      "  weft chaos report chaos-4711 --check",
      "  weft chaos report matrix"
    })
final class ChaosReportCommand implements Callable<Integer> {
  @Mixin private final OutputOption output = new OutputOption();

  @Parameters(
      paramLabel = "DIR",
      description = "The folder that 'weft chaos run' or 'weft chaos matrix' has made.")
  private Path folder = Path.of("");

  @Option(names = "--check", description = "Judge the histories of a run again, whole.")
  private boolean check;

  /** What a second judgement says. */
  record Judged(int part, String checker, Verdict.Outcome outcome, long judged, Verdict verdict) {}

  @Override
  public Integer call() throws IOException {
    MatrixFolder matrix = new MatrixFolder(folder);
    if (!check && matrix.holdsOne()) {
      MatrixView all = MatrixView.of(matrix.runs(), List.of());
      output.print(all, all::text);
      return all.exitCode();
    }
    RunFolder run = RunFolder.open(folder);
    if (!check) {
      RunSummary summary = run.summary();
      output.print(summary, () -> RunText.of(summary));
      return summary.ok() ? Exit.HOLDS : Exit.VIOLATED;
    }
    List<Judged> all = new ArrayList<>();
    for (int part = 1; part <= run.parts(); part++) {
      List<Operation> history = history(run, part);
      for (Checker checker : Workloads.named(run.plan().workload()).checkers()) {
        Verdict verdict = checker.check(history);
        all.add(new Judged(part, checker.name(), verdict.outcome(), verdict.judged(), verdict));
      }
    }
    for (RoundResult round : run.rounds()) {
      List<Verdict.Violation> stuck =
          round.violations().stream()
              .filter(v -> v.invariant().equals(RoundResult.LIVENESS))
              .toList();
      if (!stuck.isEmpty()) {
        Verdict verdict = Verdict.of(RoundResult.LIVENESS, stuck, List.of(), 0);
        all.add(new Judged(round.part(), verdict.checker(), verdict.outcome(), 0, verdict));
      }
    }
    output.print(all, () -> text(all));
    return all.stream().anyMatch(j -> j.outcome() == Verdict.Outcome.INVALID)
        ? Exit.VIOLATED
        : Exit.HOLDS;
  }

  private static List<Operation> history(RunFolder run, int part) throws IOException {
    try {
      return run.history(part);
    } catch (MalformedHistoryException e) {
      throw new ApiException(ErrorKind.USAGE, "part " + part + ": " + e.getMessage(), e);
    }
  }

  private static String text(List<Judged> all) {
    StringBuilder text = new StringBuilder();
    for (Judged judged : all) {
      text.append(
          "part %d  %-14s %-8s %d answers judged%n"
              .formatted(judged.part(), judged.checker(), judged.outcome(), judged.judged()));
      judged
          .verdict()
          .violations()
          .forEach(
              v ->
                  text.append("  ")
                      .append(v.invariant())
                      .append(": ")
                      .append(v.detail())
                      .append('\n'));
      judged
          .verdict()
          .gaps()
          .forEach(gap -> text.append("  not judged: ").append(gap).append('\n'));
    }
    return text.toString();
  }
}
