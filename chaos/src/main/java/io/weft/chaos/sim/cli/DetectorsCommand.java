package io.weft.chaos.sim.cli;

import io.weft.node.cli.common.OutputOption;
import io.weft.node.table.Table;
import io.weft.simulator.detector.AnomalyPlan;
import io.weft.simulator.detector.AnomalyResult;
import io.weft.simulator.detector.AnomalyRun;
import io.weft.simulator.detector.Grid;
import io.weft.simulator.detector.Preset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code weft sim detectors}. */
@Command(
    name = "detectors",
    description = {
      "Compare failure detectors using the experiments from the Lifeguard paper.",
      "Simulates 128 members, some of which repeatedly stop processing messages. A false"
          + " positive",
      "is a healthy member declared failed. Detection times are measured at healthy members,"
          + " for",
      "members that fail permanently."
    },
    footer = {"", "Example:", "  weft sim detectors --presets swim,weft"})
final class DetectorsCommand implements Callable<Integer> {
  private static final double HIGH = 0.99;

  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final PresetsOption presets = new PresetsOption(Preset.values());
  @Mixin private final SeedOption seed = new SeedOption();
  @Mixin private final JobsOption jobs = new JobsOption();

  @Option(names = "--full", description = "Run the paper's full parameter grid (takes hours).")
  private boolean full;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description =
          "Anomaly type: blocked (messages are delayed while timers run) or frozen (the whole"
              + " process is paused). Default: blocked.")
  private String kind = "blocked";

  /**
   * The totals of all runs with one detector. Times are in seconds, and null if no failure was
   * detected.
   */
  record Total(
      String preset,
      long runs,
      long falsePositives,
      long falsePositivesAtHealthy,
      @Nullable Double firstMedianSeconds,
      @Nullable Double first99Seconds,
      @Nullable Double fullMedianSeconds,
      @Nullable Double full99Seconds,
      long gone,
      long foundByAll,
      long datagrams,
      long megabytes) {}

  /** The command's output. */
  record View(String kind, boolean full, long seed, List<Total> totals) {}

  @Override
  public Integer call() throws InterruptedException {
    AnomalyPlan.Kind what = Experiments.one("--kind", kind, AnomalyPlan.Kind.values());
    List<Preset> chosen = presets.chosen();
    Grid grid = full ? Grid.full() : Grid.thinned();
    Progress progress = new Progress(output.err(), "detectors");
    List<Total> totals = new ArrayList<>();
    for (Preset preset : chosen) {
      progress.at(totals.size(), chosen.size(), Long.MAX_VALUE, Experiments.title(preset));
      totals.add(
          total(
              preset,
              jobs.run(grid.anomalies(seed.seed(), preset.config(), what), AnomalyRun::of),
              jobs.run(grid.gone(seed.seed(), preset.config(), what), AnomalyRun::of)));
    }
    progress.clear();
    View view = new View(kind, full, seed.seed(), totals);
    output.print(view, () -> text(view));
    return Exit.HOLDS;
  }

  private static Total total(
      Preset preset, List<AnomalyResult> anomalies, List<AnomalyResult> gone) {
    List<Long> first = Experiments.sorted(gone, AnomalyResult::firstNanos);
    List<Long> full = Experiments.sorted(gone, AnomalyResult::fullNanos);
    return new Total(
        Experiments.title(preset),
        anomalies.size() + gone.size(),
        anomalies.stream().mapToLong(AnomalyResult::falsePositives).sum(),
        anomalies.stream().mapToLong(AnomalyResult::falsePositivesAtHealthy).sum(),
        Experiments.quantile(first, 1.0 / 2),
        Experiments.quantile(first, HIGH),
        Experiments.quantile(full, 1.0 / 2),
        Experiments.quantile(full, HIGH),
        gone.stream().mapToLong(AnomalyResult::sick).sum(),
        full.size(),
        anomalies.stream().mapToLong(AnomalyResult::datagrams).sum(),
        anomalies.stream().mapToLong(AnomalyResult::datagramBytes).sum() >> 20);
  }

  private static String text(View view) {
    Table table =
        new Table(
            "DETECTOR",
            "FP",
            "OF SWIM'S",
            "FP-",
            "FIRST MEDIAN",
            "99 %",
            "ALL MEDIAN",
            "99 %",
            "FOUND",
            "DATAGRAMS",
            "MIB");
    double swim =
        view.totals().stream()
            .filter(t -> t.preset().equals(Experiments.title(Preset.SWIM)))
            .mapToLong(Total::falsePositives)
            .sum();
    for (Total t : view.totals()) {
      table.row(
          t.preset(),
          t.falsePositives(),
          swim > 0 ? Experiments.percent(t.falsePositives() / swim, 2) : null,
          t.falsePositivesAtHealthy(),
          Experiments.seconds(t.firstMedianSeconds()),
          Experiments.seconds(t.first99Seconds()),
          Experiments.seconds(t.fullMedianSeconds()),
          Experiments.seconds(t.full99Seconds()),
          t.foundByAll() + "/" + t.gone(),
          t.datagrams(),
          t.megabytes());
    }
    return table.format();
  }
}
