package io.weft.chaos.cli;

import io.weft.chaos.scenario.Comparison;
import io.weft.node.table.Table;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats the result of {@code weft chaos run --scenario}. */
final class ComparisonText {
  private ComparisonText() {}

  static String of(Comparison result) {
    Table table = new Table("FAULT", "DETECTION: SIM", "REAL", "CONVERGENCE: SIM", "REAL");
    for (Comparison.FaultTimes fault : result.faults()) {
      row(table, fault.fault(), fault.detection(), fault.convergence());
    }
    row(
        table,
        "whole cluster, after the last fault",
        new Comparison.Seconds(null, null),
        result.convergence());
    StringBuilder text = new StringBuilder(table.format());
    text.append(
        "flows checked across lasting cuts and NATs in the lab: " + result.routesChecked() + "\n");
    if (result.lagSeconds() >= 1) {
      text.append("the lab ran up to " + seconds(result.lagSeconds()) + " behind the schedule\n");
    }
    result
        .notReproduced()
        .forEach(omission ->
            text.append("not reproduced: %s: %s\n".formatted(omission.what(), omission.why())));
    result
        .violations()
        .forEach(
            v -> text.append("%s run: %s: %s\n".formatted(v.run(), v.invariant(), v.detail())));
    return text + RunText.word(result.outcome()) + "\n";
  }

  private static void row(
      Table table, String name, Comparison.Seconds detection, Comparison.Seconds convergence) {
    table.row(
        name,
        seconds(detection.simulated()),
        seconds(detection.real()),
        seconds(convergence.simulated()),
        seconds(convergence.real()));
  }

  private static String seconds(@Nullable Double seconds) {
    return seconds == null ? "" : String.format(Locale.ROOT, "%.2f s", seconds);
  }
}
