package io.weft.chaos.sim.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.OutputOption;
import io.weft.simulator.experiment.Availability;
import io.weft.simulator.experiment.Experiment;
import io.weft.simulator.experiment.Trial;
import io.weft.simulator.experiment.Variant;
import io.weft.simulator.report.ExperimentCsv;
import io.weft.simulator.report.ExperimentReport;
import io.weft.simulator.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code weft sim experiment}. */
@Command(
    name = "experiment",
    description = {
      "Run variants of a scenario with the same seeds, and compare.",
      "Reports detection, convergence, write availability and latency, elections and suspicions."
    },
    footer = {
      "",
      "Examples:",
      "  weft sim experiment leader-lost --vary hosts=3,5 --vary network.loss=0%%,5%%",
      "  weft sim experiment deaf-host --vary gossip.suspicionMultiplier=3,4,5 --seeds 1..20"
    })
final class ExperimentCommand implements Callable<Integer> {
  private static final String VARY = "--vary";
  private static final int MAX_RUNS = 100_000;
  private static final SeedRange DEFAULT_SEEDS = new SeedRange(1, 10);

  @Mixin private final ScenarioOption scenario = new ScenarioOption();
  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final JobsOption jobs = new JobsOption();

  @Option(
      names = VARY,
      paramLabel = "KEY=V1,V2,...",
      required = true,
      description =
          "A scenario field, such as faults[0].for, or an agent setting, and the values to compare; may be repeated.")
  private List<String> vary = new ArrayList<>();

  @Option(
      names = "--seeds",
      paramLabel = "A..B",
      converter = SeedRange.Converter.class,
      description = "Seeds to run for each variant (default: 1..10).")
  private SeedRange seeds = DEFAULT_SEEDS;

  @Option(
      names = "--csv",
      paramLabel = "FILE",
      description = "Write one CSV row per run to this file.")
  private @Nullable Path csv;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Write an HTML report with plots to this file.")
  private @Nullable Path report;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<ScenarioOption.Source> source = scenario.read();
    if (source.isEmpty()) {
      return Exit.USAGE;
    }
    Stream.of(csv, report).filter(Objects::nonNull).forEach(OutFile::check);
    Map<String, String> varied = Assignments.parse(VARY, vary);
    Experiment experiment = run(source.get(), Assignments.combinations(varied));
    output.print(experiment, () -> ExperimentText.of(experiment));
    if (csv != null) {
      Files.writeString(csv, ExperimentCsv.of(experiment));
    }
    if (report != null) {
      String command =
          "weft sim experiment %s%s --seeds %d..%d"
              .formatted(
                  source.get().shown(),
                  Assignments.format(VARY, varied),
                  seeds.first(),
                  seeds.last());
      Files.writeString(report, ExperimentReport.of(experiment, command));
    }
    return experiment.failures().isEmpty() ? Exit.HOLDS : Exit.VIOLATED;
  }

  private Experiment run(ScenarioOption.Source source, List<SortedMap<String, String>> configs)
      throws IOException, InterruptedException {
    if (seeds.count() > MAX_RUNS / configs.size()) {
      throw new ApiException(
          ErrorKind.USAGE, "more than " + MAX_RUNS + " runs; use fewer seeds or values");
    }
    int count = (int) seeds.count();
    List<Supplier<Trial>> runs = new ArrayList<>();
    AtomicLong longestMillis = new AtomicLong(); // gives all runs the same intervals
    // Every scenario is built, and so validated, before the first run.
    for (SortedMap<String, String> config : configs) {
      LongFunction<Scenario> scenarios = scenario.overridden(source, VARY, config);
      for (int i = 0; i < count; i++) {
        long seed = seeds.first() + i;
        Scenario concrete = scenarios.apply(seed);
        String replay = source.replay(seed) + Assignments.format(SetOption.NAME, config);
        longestMillis.accumulateAndGet(concrete.endMillis(), Math::max);
        runs.add(() -> {
          Availability writes = Availability.forDuration(longestMillis.get());
          return Trial.of(Runs.run(concrete, seed, writes.observer(concrete)), writes, replay);
        });
      }
    }
    Runs.quietly();
    List<Variant> variants = new ArrayList<>();
    List<Trial> trials = jobs.runWithProgress(runs, output.err());
    for (int i = 0; i < configs.size(); i++) {
      variants.add(Variant.of(configs.get(i), trials.subList(i * count, (i + 1) * count)));
    }
    return new Experiment(source.at(seeds.first()).name(), count, variants);
  }
}
