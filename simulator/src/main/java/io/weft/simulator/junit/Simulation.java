package io.weft.simulator.junit;

import io.weft.simulator.application.Escapes;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Scenarios;
import io.weft.simulator.script.AgentTestbed;
import io.weft.simulator.script.MemberTestbed;
import io.weft.simulator.script.ScriptRun;
import io.weft.simulator.script.SeedRunner;
import io.weft.simulator.script.Testbed;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs a test against a simulated cluster, on the calling thread and in virtual time.
 *
 * <pre>{@code
 * Simulation.members(5).seeds(100).run(cluster -> {
 *   Deployment<Shop> shops = cluster.deploy(host -> new Shop(host.membership().start(), host.clock()));
 *   cluster.always("one primary", () -> primaries(shops.running()) <= 1);
 *   cluster.randomFaults(Duration.ofMinutes(2));
 *   cluster.advance(Duration.ofMinutes(3));
 * });
 * }</pre>
 *
 * <p>Instances are immutable.
 *
 * @param <C> the kind of cluster
 */
public final class Simulation<C extends Cluster> {
  /**
   * A test's steps. It runs many times, so it must create all its state itself.
   *
   * @param <C> the kind of cluster
   */
  @FunctionalInterface
  public interface Script<C> {
    /** Any exception fails the test. */
    void run(C cluster) throws Exception;
  }

  private final Function<Script<? super C>, SeedRunner<?>> runners;
  private final long firstSeed;
  private final int seeds;
  private final Path reports;

  private Simulation(
      Function<Script<? super C>, SeedRunner<?>> runners, long firstSeed, int seeds, Path reports) {
    this.runners = runners;
    this.firstSeed = firstSeed;
    this.seeds = seeds;
    this.reports = reports;
  }

  private static <C extends Cluster, T extends Testbed> Simulation<C> of(
      int hosts,
      Function<ScriptRun.Body<T>, SeedRunner<T>> runner,
      Function<ScriptRun<T>, C> cluster) {
    if (hosts < 1 || hosts > Scenarios.MAX_HOSTS) {
      throw new IllegalArgumentException(
          "a simulation has 1 to " + Scenarios.MAX_HOSTS + " hosts, not " + hosts);
    }
    return new Simulation<C>(
        script -> runner.apply(run -> script.run(cluster.apply(run))),
        1,
        1,
        Path.of("target", "weft-reports"));
  }

  /** Simulates hosts for applications that embed the membership library. */
  public static Simulation<MemberCluster> members(int hosts) {
    return of(
        hosts,
        body -> new SeedRunner<>(hosts, Map.of(), MemberTestbed::new, body),
        MemberCluster::new);
  }

  /** Simulates Weft's agents with their default settings. */
  public static Simulation<ControlPlane> controlPlane(int hosts) {
    return controlPlane(hosts, Map.of());
  }

  /**
   * Simulates Weft's agents.
   *
   * @param settings by dotted key, such as {@code gossip.probeInterval}
   */
  public static Simulation<ControlPlane> controlPlane(int hosts, Map<String, String> settings) {
    Map<String, String> copy = Map.copyOf(settings);
    return of(
        hosts, body -> new SeedRunner<>(hosts, copy, AgentTestbed::new, body), ControlPlane::new);
  }

  /** Returns a copy that starts at this seed instead of 1. */
  public Simulation<C> seed(long first) {
    return new Simulation<>(runners, first, seeds, reports);
  }

  /** Returns a copy that runs this many consecutive seeds instead of one. */
  public Simulation<C> seeds(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("seeds must be 1 or more, not " + count);
    }
    return new Simulation<>(runners, firstSeed, count, reports);
  }

  /** Returns a copy that writes failure reports here instead of {@code target/weft-reports}. */
  public Simulation<C> reports(Path directory) {
    return new Simulation<>(runners, firstSeed, seeds, directory);
  }

  /**
   * Returns a copy that lets some code use real sockets, files, processes, timers and clocks, which
   * otherwise fails the run. No fault reaches them, and the seed does not control them.
   *
   * @param sources the full names of classes or packages; a call is allowed if one is on its stack
   */
  public Simulation<C> allow(String... sources) {
    List<String> names = List.of(sources);
    return prepared(escapes -> escapes.allow(names));
  }

  /** Returns a copy that ignores every {@link #allow}, so that anything that escapes fails. */
  public Simulation<C> strict() {
    return prepared(Escapes::allowNone);
  }

  private Simulation<C> prepared(Consumer<Escapes> setting) {
    return new Simulation<C>(
        script ->
            runners.apply(cluster -> {
              setting.accept(cluster.escapes());
              script.run(cluster);
            }),
        firstSeed,
        seeds,
        reports);
  }

  /**
   * Runs the script on a new cluster for each seed, or only for the seed in the system property
   * {@code weft.seed}. The first seed and a failing one run again, to check determinism.
   *
   * @return each seed's result, with its faults as the notes
   * @throws AssertionError with the first failing seed, its shrunk faults and its report's path
   */
  public List<RunResult> run(Script<? super C> script) {
    StackWalker.StackFrame caller =
        StackWalker.getInstance().walk(frames -> frames.skip(1).findFirst()).orElseThrow();
    String method = caller.getMethodName().replaceAll("^lambda\\$|\\$\\d+$", "");
    String name =
        (caller.getClassName().replaceFirst(".*\\.", "") + "." + method).replaceAll("[^\\w.]", "-");
    String only = System.getProperty(SeedRunner.SEED_PROPERTY);
    SeedRunner<?> runner = runners.apply(script);
    return only == null
        ? runner.run(name, firstSeed, seeds, reports)
        : runner.run(name, parseSeed(only), 1, reports);
  }

  private static long parseSeed(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "-D" + SeedRunner.SEED_PROPERTY + " must be a whole number, not '" + text + "'", e);
    }
  }
}
