package io.weft.chaos.sim.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.Violation;
import io.weft.simulator.scenario.Marks;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Scenarios;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code weft sim sweep}. */
@Command(
    name = "sweep",
    description = {
      "Run one scenario with many seeds, on all cores.",
      "Exits 0 if all invariants held and every expected coverage mark was reached by some"
          + " seed,",
      "and 1 otherwise. 'random' expects its common marks in sweeps of 100 seeds or more."
    },
    footer = {
      "",
      "Examples:",
      "  weft sim sweep random --seeds 1..10000",
      "  weft sim sweep random --fresh 200 --minutes 5"
    })
final class SweepCommand implements Callable<Integer> {
  private static final long NANOS_PER_MINUTE = 60_000_000_000L;
  private static final SeedRange DEFAULT_SEEDS = new SeedRange(1, 100);

  /** Fresh seeds stay below this, so that they are short to type. */
  private static final long FRESH_BOUND = 1_000_000_000_000L;

  /** With this many random scenarios, every common coverage mark must occur. */
  private static final int MANY_SEEDS = 100;

  @Mixin private final ScenarioOption scenario = new ScenarioOption();
  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final JobsOption jobs = new JobsOption();

  @Option(
      names = "--seeds",
      paramLabel = "A..B",
      converter = SeedRange.Converter.class,
      description =
          "Inclusive range of seeds (default: 1..100, or unbounded from 1 with --minutes).")
  private @Nullable SeedRange seeds;

  @Option(
      names = "--fresh",
      paramLabel = "N",
      description = "Run this many new random seeds; the first is printed.")
  private @Nullable Long fresh;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "Stop starting new seeds after this time.")
  private @Nullable Double minutes;

  @Option(names = "--twice", description = "Check determinism by running each seed twice.")
  private boolean twice;

  @Spec private @Nullable CommandSpec spec;

  /** A seed that failed. */
  record FailedView(long seed, String invariant, double at, String detail, String replay) {}

  /** One invariant's checks in all seeds; {@code exemptShare} is from 0 to 1. */
  record ChecksView(long all, long exempt, double exemptShare) {
    ChecksView(RunResult.Checks checks) {
      this(checks.all(), checks.exempt(), (double) checks.exempt() / checks.all());
    }
  }

  /** The command's JSON output. */
  record SweepView(
      String scenario,
      long seeds,
      long firstSeed,
      long passed,
      List<FailedView> failed,
      double eventsPerSecond,
      double virtualSecondsPerSecond,
      double wallSeconds,
      SortedMap<String, Long> sometimes,
      SortedMap<String, Long> exemptions,
      SortedMap<String, ChecksView> checks,
      List<String> neverMet) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<ScenarioOption.Source> found = scenario.read();
    if (found.isEmpty()) {
      return Exit.USAGE;
    }
    ScenarioOption.Source source = found.get();
    int threads = jobs.threads();
    if (minutes != null && !(minutes > 0)) {
      throw new ApiException(ErrorKind.USAGE, "--minutes must be above 0");
    }
    SeedRange range = range();
    boolean text = output.format() == OutputFormat.table;
    if (text) {
      output.out().println("sweeping " + source.shown() + " from seed " + range.first());
      output.out().flush();
    }
    long deadline = minutes == null ? Long.MAX_VALUE : (long) (minutes * NANOS_PER_MINUTE);
    long[] done = {0, 0};
    Progress progress = new Progress(err(), "seeds");
    Sweep.Totals totals;
    Runs.quietly();
    totals =
        new Sweep(
                source::at,
                range,
                deadline,
                twice,
                result -> {
                  done[0]++;
                  if (!result.holds()) {
                    done[1]++;
                    progress.clear();
                    if (text) {
                      tell(output.out(), failed(result, source));
                    }
                  }
                  long of = range.last() == Long.MAX_VALUE ? 0 : range.count();
                  progress.at(done[0], of, deadline, done[1] > 0 ? done[1] + " failed" : "");
                })
            .run(threads);

    progress.clear();
    SweepView view = view(source, range, totals);
    output.print(view, () -> text(view));
    boolean holds = view.seeds() > 0 && view.failed().isEmpty() && view.neverMet().isEmpty();
    return holds ? Exit.HOLDS : Exit.VIOLATED;
  }

  private SeedRange range() {
    if (fresh != null) {
      if (seeds != null || fresh < 1) {
        throw new ApiException(
            ErrorKind.USAGE, "--fresh must be at least 1 and cannot be combined with --seeds");
      }
      long first =
          Math.floorMod(System.nanoTime() ^ (System.currentTimeMillis() << 20), FRESH_BOUND);
      return new SeedRange(first, first + fresh - 1);
    }
    if (seeds != null) {
      return seeds;
    }
    return minutes == null ? DEFAULT_SEEDS : new SeedRange(1, Long.MAX_VALUE);
  }

  private PrintWriter err() {
    if (spec == null) {
      throw new IllegalStateException("used outside a command line");
    }
    return spec.commandLine().getErr();
  }

  private static FailedView failed(RunResult result, ScenarioOption.Source source) {
    Violation first = result.violations().getFirst();
    return new FailedView(
        result.seed(),
        first.invariant(),
        first.atNanos() / 1e9,
        first.detail(),
        source.replay(result.seed()));
  }

  private static void tell(PrintWriter out, FailedView failed) {
    out.printf(
        Locale.ROOT,
        "seed %d: VIOLATED %s at %.3f s: %s%n  replay: %s%n",
        failed.seed(),
        failed.invariant(),
        failed.at(),
        failed.detail(),
        failed.replay());
    out.flush();
  }

  private static SweepView view(
      ScenarioOption.Source source, SeedRange range, Sweep.Totals totals) {
    Scenario any = source.at(range.first());
    // Random scenarios differ, and have no expectations of their own.
    boolean many = source.shown().equals(Scenarios.RANDOM) && totals.seeds() >= MANY_SEEDS;
    List<String> never =
        (many ? Marks.OF_EVERY_SWEEP : any.expect().sometimes())
            .stream().filter(m -> totals.sometimes().getOrDefault(m, 0L) == 0).toList();
    double wall = Math.max(1e-9, totals.wallSeconds());
    SortedMap<String, ChecksView> checks = new TreeMap<>();
    totals.checks().forEach((invariant, count) -> checks.put(invariant, new ChecksView(count)));
    return new SweepView(
        any.name(),
        totals.seeds(),
        range.first(),
        totals.seeds() - totals.failed().size(),
        totals.failed().stream().map(r -> failed(r, source)).toList(),
        totals.events() / wall,
        totals.virtualSeconds() / wall,
        totals.wallSeconds(),
        totals.sometimes(),
        totals.exemptions(),
        checks,
        never);
  }

  private static String text(SweepView view) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "%d seeds in %.1f s: %d passed, %d failed; %.0f events and %.0f virtual seconds a"
                + " second%n",
            view.seeds(),
            view.wallSeconds(),
            view.passed(),
            view.failed().size(),
            view.eventsPerSecond(),
            view.virtualSecondsPerSecond()));
    view.sometimes()
        .forEach((mark, count) ->
            text.append("  met ").append(mark).append(": ").append(count).append('\n'));
    view.exemptions().forEach((key, count) -> text.append("  exempt " + key + ": " + count + "\n"));
    view.checks()
        .forEach((invariant, checks) ->
            text.append(
                String.format(
                    Locale.ROOT,
                    "  checked %s: %d, of which %d exempt (%.2f%%)%n",
                    invariant,
                    checks.all(),
                    checks.exempt(),
                    100 * checks.exemptShare())));
    if (!view.neverMet().isEmpty()) {
      text.append("NEVER MET: ").append(String.join(", ", view.neverMet())).append('\n');
    }
    if (view.failed().size() >= Sweep.MAX_FAILED) {
      text.append("stopped after " + Sweep.MAX_FAILED + " failed seeds\n");
    }
    return text.toString();
  }
}
