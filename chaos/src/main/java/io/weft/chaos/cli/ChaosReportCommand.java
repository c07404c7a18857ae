package io.weft.chaos.cli;

import io.weft.chaos.run.CheckResult;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunSummary;
import io.weft.chaos.scenario.Comparison;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.OutputOption;
import io.weft.simulator.checker.Verdict;
import java.io.IOException;
import java.nio.file.Files;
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
      "Summarize a run or matrix and regenerate its HTML report.",
      "Exit codes: 0 no violations; 1 violation; 5 something could not be checked, or nothing"
          + " has run yet."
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
      description = "Output directory of 'weft chaos run' or 'weft chaos matrix'.")
  private Path folder = Path.of("");

  @Option(names = "--check", description = "Recheck the recorded histories.")
  private boolean check;

  /** The output of {@code --check}. */
  record Checked(Verdict.Outcome outcome, List<CheckResult> judgements) {}

  @Override
  public Integer call() throws IOException {
    Comparison comparison = Comparison.read(folder).orElse(null);
    if (comparison != null) {
      if (check) {
        throw new ApiException(
            ErrorKind.USAGE, "a scenario run keeps no history to recheck: omit --check");
      }
      output.print(comparison, () -> ComparisonText.of(comparison));
      return Exit.of(List.of(comparison.outcome()));
    }
    MatrixDirectory matrix = new MatrixDirectory(folder);
    boolean many = matrix.holdsOne();
    List<RunDirectory> runs = many ? matrix.runs() : List.of(RunDirectory.open(folder));
    if (check) {
      List<CheckResult> all = new ArrayList<>();
      for (RunDirectory run : runs) {
        all.addAll(CheckResult.again(run));
      }
      List<Verdict.Outcome> outcomes = all.stream().map(CheckResult::outcome).toList();
      Checked checked = new Checked(Exit.together(outcomes), all);
      output.print(checked, () -> text(all, many) + RunText.word(checked.outcome()) + "\n");
      return Exit.of(outcomes);
    }
    if (many) {
      if (Files.isWritable(folder)) {
        matrix.draw();
      }
      MatrixView all = MatrixView.of(runs, List.of());
      output.print(all, all::text);
      return all.exitCode();
    }
    if (Files.isWritable(folder)) {
      runs.getFirst().draw();
    }
    RunSummary summary = runs.getFirst().summary();
    output.print(summary, () -> RunText.of(summary));
    return Exit.of(List.of(summary.outcome()));
  }

  private static String text(List<CheckResult> all, boolean many) {
    StringBuilder text = new StringBuilder(all.isEmpty() ? "there is nothing to check\n" : "");
    for (CheckResult result : all) {
      text.append(many ? result.run() + "  " : "");
      text.append(
          "part %d  %-14s %-8s %d responses, views or packets checked%n"
              .formatted(result.part(), result.checker(), result.outcome(), result.judged()));
      result
          .verdict()
          .violations()
          .forEach(v ->
              text.append("  ").append(v.invariant()).append(": ").append(v.detail()).append('\n'));
      result
          .verdict()
          .gaps()
          .forEach(gap -> text.append("  not checked: ").append(gap).append('\n'));
    }
    return text.toString();
  }
}
