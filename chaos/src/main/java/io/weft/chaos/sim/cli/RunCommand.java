package io.weft.chaos.sim.cli;

import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import io.weft.simulator.experiment.Availability;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.history.HistoryCodec;
import io.weft.simulator.report.HtmlReport;
import io.weft.simulator.report.Recording;
import io.weft.simulator.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code weft sim run}. */
@Command(
    name = "run",
    description = {
      "Run one scenario with one seed.",
      "Exits 0 if every invariant held. Otherwise prints a replay command and exits 1."
    },
    footer = {
      "",
      "Examples:",
      "  weft sim run minority-keeps-working --seed 7",
      "  weft sim run random --seed 4711 --report run.html"
    })
final class RunCommand implements Callable<Integer> {
  @Mixin private final ScenarioOption scenario = new ScenarioOption();
  @Mixin private final SetOption set = new SetOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(names = "--seed", paramLabel = "N", description = "Default: the scenario's seed.")
  private @Nullable Long seed;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Write an HTML report to this file.")
  private @Nullable Path report;

  @Option(
      names = "--trace",
      paramLabel = "FILE",
      description = "Write the full event trace as JSON lines.")
  private @Nullable Path trace;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "Write the history of client operations and faults as JSON lines.")
  private @Nullable Path history;

  @Option(
      names = "--twice",
      description = "Check determinism: run twice and report the first event that differs.")
  private boolean twice;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    Optional<ScenarioOption.Source> source = scenario.read();
    if (source.isEmpty()) {
      return Exit.USAGE;
    }
    Stream.of(report, trace, history).filter(Objects::nonNull).forEach(OutFile::check);
    long chosen = seed == null ? source.get().defaultSeed() : seed;
    Scenario concrete =
        scenario.overridden(source.get(), SetOption.NAME, set.values()).apply(chosen);
    boolean text = output.format() == OutputFormat.table;
    if (text && source.get().drawn()) {
      output.out().print(RunText.drawn(concrete));
      output.out().flush();
    }
    Runs.quietly();
    if (twice) {
      Optional<String> difference = SelfCheck.difference(concrete, chosen);
      if (difference.isPresent()) {
        output.out().println("DIFFERS    " + difference.get());
        output.out().flush();
        return Exit.VIOLATED;
      }
      if (text) {
        output.out().println("twice      both runs were identical");
      }
    }
    return run(
        concrete,
        chosen,
        source.get().replay(chosen) + Assignments.format(SetOption.NAME, set.values()));
  }

  private int run(Scenario concrete, long chosen, String replay) throws IOException {
    Progress progress =
        new Progress(Objects.requireNonNull(spec).commandLine().getErr(), "virtual s");
    List<RunObserver> observers = new ArrayList<>();
    Availability availability = Availability.forDuration(concrete.endMillis());
    observers.add(availability.observer(concrete));
    if (progress.shown()) {
      observers.add(new RunProgress(progress, concrete.endMillis()));
    }
    Recording recording = null;
    if (report != null) {
      recording = new Recording(concrete);
      observers.add(recording);
    }
    RunResult result;
    if (trace == null) {
      result = Runs.run(concrete, chosen, Observers.all(observers));
    } else {
      try (TraceFile file = new TraceFile(trace)) {
        observers.add(file);
        result = Runs.run(concrete, chosen, Observers.all(observers));
      }
    }
    progress.clear();
    if (report != null && recording != null) {
      Files.writeString(
          report, HtmlReport.of(HtmlReport.Subject.of(concrete), result, recording, replay));
    }
    if (history != null) {
      HistoryCodec.write(history, result.history());
    }
    RunView view =
        RunView.of(result, availability, report == null ? null : report.toString(), replay);
    output.print(view, () -> RunText.of(view, concrete));
    return result.holds() ? Exit.HOLDS : Exit.VIOLATED;
  }
}
