package io.weft.chaos.cli;

import io.weft.chaos.run.RoundResult;
import io.weft.chaos.run.RunPlan;
import io.weft.chaos.run.RunSummary;
import io.weft.simulator.checker.Verdict;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats rounds and runs for the terminal. */
final class RunText {
  private RunText() {}

  static String word(Verdict.Outcome outcome) {
    return switch (outcome) {
      case VALID -> "ok";
      case INVALID -> "VIOLATED";
      case UNKNOWN -> "UNJUDGED";
    };
  }

  static String of(RoundResult round) {
    @Nullable Double wait = round.writelessMillis();
    StringBuilder text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "%5d  %-8s %-18s %5.1f s  %4d calls, %d unknown%s%n",
                round.round(),
                word(round.outcome()),
                round.faults(),
                round.seconds(),
                round.calls(),
                round.unknown(),
                wait == null
                    ? ""
                    : String.format(Locale.ROOT, "; no write for %.2f s", wait / 1_000)));
    round
        .violations()
        .forEach(v ->
            text.append("       ")
                .append(v.invariant())
                .append(": ")
                .append(v.detail())
                .append('\n'));
    Long starved = round.figures() == null ? null : round.figures().get(RoundResult.PROCESSOR_WAIT);
    if (!round.holds() && starved != null) {
      text.append("       an agent thread waited %d s for a CPU\n".formatted(starved / 1_000));
    }
    round.gaps().forEach(gap -> text.append("       not checked: ").append(gap).append('\n'));
    return text.toString();
  }

  static String of(RunSummary run) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "%d of %d rounds in %d part%s, %d hosts, %.0f s: %d calls, %d answered, %d failed, %d unknown%n",
            run.rounds(),
            run.wanted(),
            run.parts(),
            run.parts() == 1 ? "" : "s",
            run.hosts(),
            run.seconds(),
            run.calls(),
            run.answered(),
            run.calls() - run.answered() - run.unknown(),
            run.unknown()));
    run.writeless()
        .forEach((kind, wait) ->
            text.append(
                String.format(
                    Locale.ROOT,
                    "longest time without a write, %s (%d): median %.2f s, p99 %.2f s, longest %.2f s%n",
                    kind,
                    wait.faults(),
                    wait.median() / 1_000,
                    wait.p99() / 1_000,
                    wait.longest() / 1_000)));
    run.figures()
        .forEach((name, figure) -> text.append(name).append(": ").append(figure).append('\n'));
    run.violations()
        .forEach(v ->
            text.append("round ")
                .append(v.round())
                .append(": ")
                .append(v.invariant())
                .append(": ")
                .append(v.detail())
                .append('\n'));
    if (!run.gaps().isEmpty()) {
      text.append("not checked: ")
          .append(run.gaps().size())
          .append(", the first in ")
          .append(run.gaps().getFirst())
          .append('\n');
    }
    text.append("report: ").append(run.report()).append('\n');
    text.append(run.ok() ? "again: " : "repeat: ").append(run.command()).append('\n');
    if (run.rounds() < run.wanted()) {
      text.append("to resume: weft chaos run --resume ").append(run.report());
      text.append(run.wanted() == RunPlan.MAX_ROUNDS ? " --time-limit 1h\n" : "\n");
    }
    return text.append(word(run.outcome())).append('\n').toString();
  }
}
