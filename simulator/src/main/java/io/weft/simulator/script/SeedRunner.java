package io.weft.simulator.script;

import io.weft.simulator.application.Failure;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.history.ClientHistory.Anomaly;
import io.weft.simulator.report.HtmlReport;
import io.weft.simulator.report.Recording;
import io.weft.simulator.scenario.Expect;
import io.weft.simulator.scenario.NetworkSpec;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.script.ScriptRun.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs a script's seeds, checks that they replay, and shrinks and reports a failure. */
public final class SeedRunner<T extends Testbed> {
  /** The system property that selects one seed. */
  public static final String SEED_PROPERTY = "weft.seed";

  /** A script sets its own duration; this only bounds the scenario that describes its hosts. */
  public static final Duration MAX_DURATION = Duration.ofDays(365);

  private static final long CONVERGENCE_MILLIS = 60_000;

  private final Scenario cluster;
  private final BiFunction<Scenario, RunObserver, T> testbeds;
  private final ScriptRun.Body<T> body;
  private final Coverage coverage = new Coverage();

  public SeedRunner(
      int hosts,
      Map<String, String> settings,
      BiFunction<Scenario, RunObserver, T> testbeds,
      ScriptRun.Body<T> body) {
    this.cluster =
        new Scenario(
            "script",
            0,
            MAX_DURATION.toMillis(),
            IntStream.rangeClosed(1, hosts).mapToObj(ScenarioHost::plain).toList(),
            NetworkSpec.site(),
            List.of(),
            List.of(),
            new TreeMap<>(settings),
            List.of(),
            List.of(),
            new Expect(CONVERGENCE_MILLIS, new TreeSet<>(), List.of()));
    this.testbeds = testbeds;
    this.body = body;
  }

  /** Throws {@link AssertionError} at the first seed that fails. */
  public List<RunResult> run(String name, long firstSeed, int count, Path reports) {
    List<RunResult> results = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Scenario scenario = cluster.named(name).seeded(firstSeed + i);
      try (var watchdog = new HangWatchdog(name, scenario.seed(), replayOption(scenario))) {
        if (i == 0) {
          watchdog.expectSlowStart();
        }
        Outcome outcome = execute(scenario, null, RunObserver.NONE, watchdog);
        if (i == 0 || outcome.failure().isPresent()) {
          Outcome replay = execute(scenario, null, RunObserver.NONE, watchdog);
          if (outcome.failure().isEmpty() && outcome.platformThreads() > replay.platformThreads()) {
            rejectLostWorker(outcome, replay);
            outcome = replay; // a library started a thread on its first use in this JVM
            replay = execute(scenario, null, RunObserver.NONE, watchdog);
          }
          checkReplay(outcome, replay);
        }
        if (outcome.failure().isPresent()) {
          throw explain(scenario, outcome, reports, watchdog);
        }
        results.add(outcome.result());
      }
    }
    // Faults may deny every call of one seed, but a history with no response at all is a mistake.
    if (coverage.answered.containsValue(false)) {
      throw new AssertionError(
          "No operation of a History succeeded in any seed, so there is nothing to check: record responses with ok()");
    }
    String leftOut = coverage.leftOut(cluster.hosts().size());
    if (!leftOut.isEmpty()) {
      String seeds = count == 1 ? "1 seed" : count + " seeds";
      System.out.println(name + " passed " + seeds + " without: " + leftOut);
    }
    return List.copyOf(results);
  }

  private static String replayOption(Scenario scenario) {
    return "-D" + SEED_PROPERTY + "=" + scenario.seed();
  }

  private Outcome execute(
      Scenario scenario, @Nullable FaultPlan plan, RunObserver observer, HangWatchdog watchdog) {
    try (T testbed = testbeds.apply(scenario, observer)) {
      watchdog.watch(testbed.environment().world()::nowNanos, testbed.stepper()::stack);
      Outcome outcome = new ScriptRun<>(testbed, coverage, plan).execute(body);
      outcome.failure().map(Failure::cause).ifPresent(watchdog::rejectInterrupt);
      outcome.threads().foreignCall().ifPresent(call -> rejectThread(outcome, call));
      return outcome;
    }
  }

  private static void rejectThread(Outcome outcome, IllegalStateException use) {
    throw nondeterministic(outcome, String.valueOf(use.getMessage()), use);
  }

  /** A host's thread ends with its run, so later runs would give it work that nobody does. */
  private static void rejectLostWorker(Outcome first, Outcome replay) {
    for (String origin : first.unfinishedThreads()) {
      if (!replay.unfinishedThreads().contains(origin)) {
        throw nondeterministic(first, "in the first run only, " + origin, null);
      }
    }
  }

  private static void checkReplay(Outcome first, Outcome replay) {
    if (!ending(first).equals(ending(replay))) {
      throw nondeterministic(
          first,
          first
              .journal()
              .firstDifference(replay.journal())
              .orElse("first run: " + ending(first) + "\n  replay:    " + ending(replay)),
          first.failure().or(replay::failure).map(Failure::cause).orElse(null));
    }
  }

  /**
   * Describes how a run ended, without the failure's message, which may hold identity hash codes.
   */
  private static String ending(Outcome outcome) {
    return "%s after %d ns, trace %s"
        .formatted(
            outcome
                .failure()
                .map(f -> "failed (" + f.violation().invariant() + ")")
                .orElse("passed"),
            outcome.result().virtualNanos(),
            outcome.result().traceHash());
  }

  private static AssertionError nondeterministic(
      Outcome outcome, String evidence, @Nullable Throwable cause) {
    return new AssertionError(
        """
        Seed %d is not deterministic:
          %s
        Use only the host's clock(), scheduler() and random(), create all state inside run(), \
        and do not depend on the order of hash tables.\
        """
            .formatted(outcome.result().seed(), evidence),
        cause);
  }

  /** The rest of a long message follows the faults, which it would otherwise bury. */
  private static String headline(Failure failure) {
    return failure.describe().lines().findFirst().orElseThrow();
  }

  private AssertionError explain(
      Scenario scenario, Outcome original, Path reports, HangWatchdog watchdog) {
    Failure failure = original.failure().orElseThrow();
    watchdog.note("The seed is being shrunk and reported, because it failed " + failure.describe());
    Outcome smallest =
        new PlanShrinker(original, less -> execute(scenario, less, RunObserver.NONE, watchdog))
            .shrink(scenario);
    FaultPlan plan = smallest.plan();
    Recording recording = new Recording(scenario);
    Outcome shrunk = execute(scenario, plan, recording, watchdog);
    checkReplay(smallest, shrunk);
    Optional<Anomaly> anomaly = recording.anomaly(shrunk.result());
    if (recording.truncated()) { // only now is it known which part of a long run to keep
      recording = new Recording(scenario);
      recording.focusOn(anomaly.map(Anomaly::atNanos).orElse(shrunk.result().virtualNanos()));
      checkReplay(shrunk, execute(scenario, plan, recording, watchdog));
    }

    String replay = replayOption(scenario);
    List<String> lines = new ArrayList<>();
    Failure last = shrunk.failure().orElseThrow();
    lines.add("Seed " + scenario.seed() + " failed " + headline(failure));
    if (!plan.equals(original.plan())) {
      lines.add(
          "Shrunk from %d random faults to %d, it fails %s"
              .formatted(original.plan().size(), plan.size(), headline(last)));
    }
    shrunk.result().notes().forEach(fault -> lines.add("  " + fault));
    if (!headline(last).equals(last.describe())) {
      lines.add(last.violation().detail());
    }
    anomaly.ifPresent(found -> lines.add(found.reason()));
    lines.add("Replay: " + replay);
    HtmlReport.Subject subject =
        new HtmlReport.Subject(scenario.name(), scenario.hosts(), String.join("\n", lines), null);
    // The hash separates the invocations of a parameterized test.
    Path file =
        reports.resolve(
            "%s-seed-%d-%.6s.html"
                .formatted(scenario.name(), scenario.seed(), shrunk.result().traceHash()));
    try {
      Files.createDirectories(reports);
      // Unlike writeString(), getBytes() tolerates a lone surrogate in the test's text.
      Files.write(
          file,
          HtmlReport.of(subject, shrunk.result(), recording, replay)
              .getBytes(StandardCharsets.UTF_8));
      lines.add("Report: " + file.toUri());
    } catch (IOException e) {
      lines.add("Cannot write the report (" + e + "): choose another directory with reports()");
    }
    return new AssertionError(String.join("\n", lines), failure.cause());
  }
}
