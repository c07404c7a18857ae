package io.weft.chaos.cli;

import io.weft.chaos.cluster.Access;
import io.weft.chaos.nemesis.Nemeses;
import io.weft.chaos.nemesis.TargetedNemesis;
import io.weft.chaos.run.Hold;
import io.weft.chaos.run.RoundResult;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunPlan;
import io.weft.chaos.run.RunSummary;
import io.weft.chaos.scenario.Comparison;
import io.weft.chaos.scenario.LabPlan;
import io.weft.chaos.scenario.ScenarioRun;
import io.weft.chaos.service.AgentClients;
import io.weft.chaos.service.ServiceCluster;
import io.weft.chaos.sim.cli.ScenarioOption;
import io.weft.chaos.workload.Workload;
import io.weft.chaos.workload.Workloads;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code weft chaos run}. */
@Command(
    name = "run",
    description = {
      "Run rounds of fault injection, or resume an interrupted run.",
      "Exit codes: 0 no violations; 1 violation (history and logs are in the output"
          + " directory); 2 usage error; 4 no permission to create the lab; 5 the lab failed to"
          + " start, a fault did not take effect, or a round could not be checked."
    },
    footer = {
      "",
      "Examples:",
      "  weft chaos run --nemesis kill --hold 0s..2s --time-limit 20m --dir kills",
      "  weft chaos run --resume kills --time-limit 20m",
      "  weft chaos run --nemesis kill,pause,kill+partition --nodes 5",
      "  weft chaos run --scenario bridge",
      "  weft chaos run --socket a.sock --socket b.sock --socket c.sock --rounds 1 \\",
      "    --stop-with 'ssh $WEFT_HOST systemctl stop weft' \\",
      "    --start-with 'ssh $WEFT_HOST systemctl start weft'"
    })
final class ChaosRunCommand implements Callable<Integer> {
  private static final int ROUNDS = 10;
  private static final int HOSTS = 3;
  private static final double RATE = 40;
  private static final double RATE_IN_SERVICE = 10;
  private static final int MAX_RATE = 10_000;

  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final TimeLimitOption timeLimit = new TimeLimitOption();
  @Mixin private final CalmOption calm = new CalmOption();
  @Mixin private final ServiceOptions service = new ServiceOptions();

  @Option(
      names = "--backend",
      description = "Where the agents run: ${COMPLETION-CANDIDATES}; default: lab.")
  private @Nullable Backend backend;

  @Option(names = "--workload", paramLabel = "W", description = "Client workload; default: names.")
  private @Nullable String workload;

  @Option(
      names = "--nemesis",
      paramLabel = "N",
      description =
          "Faults to inject; default: kill (none with --socket, roll with --stop-with). 'a,b'"
              + " picks one per round, 'a+b' injects both, and 'kill:leader' selects a target; see 'weft"
              + " chaos list'.")
  private @Nullable String nemesis;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of hosts, at least 3; default: 3.")
  private @Nullable Integer hosts;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Total rounds, including resumed parts, up to 1000000; default: 10 (1 with --socket, as"
              + " many as fit with --time-limit).")
  private @Nullable Integer rounds;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Approximate client calls per second, 1 to 10000; default: 40 (10 with --socket).")
  private @Nullable Double rate;

  @Option(
      names = "--hold",
      paramLabel = "T[..T]",
      converter = HoldConverter.class,
      description = HoldConverter.HELP)
  private @Nullable Hold hold;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed; default: chosen at random.")
  private @Nullable Long seed;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "New output directory; default: chaos-SEED, then chaos-SEED-2.")
  private @Nullable Path directory;

  @Option(
      names = "--resume",
      paramLabel = "DIR",
      description = "Resume the run in this directory, counting its completed rounds.")
  private @Nullable Path resumed;

  @Option(
      names = "--scenario",
      paramLabel = "FILE",
      description =
          "Run a simulator scenario (a file, or a name from 'weft sim list') in the simulator and in a lab, and compare detection and convergence times.")
  private @Nullable String scenario;

  @Override
  public Integer call() throws IOException {
    if (scenario != null) {
      return compare(scenario);
    }
    RunDirectory folder = resumed == null ? begin() : resume(resumed);
    try (Closeable claim = folder.claim()) {
      if (claim == null) {
        throw new ApiException(
            ErrorKind.USAGE,
            "another process is using " + folder.path() + ": wait for it to finish");
      }
      if (resumed != null && rounds != null) {
        folder.resize(rounds);
      }
      return run(folder);
    }
  }

  private int compare(String file) throws IOException {
    if (calm.isGiven()
        || service.isGiven()
        || timeLimit.isGiven()
        || backend == Backend.containers
        || Stream.of(workload, nemesis, hosts, rounds, rate, hold, resumed)
            .anyMatch(Objects::nonNull)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--scenario defines the whole run, in a lab, and accepts only --seed and --dir");
    }
    ScenarioOption.Source source = ScenarioOption.read(file, output.err()).orElse(null);
    if (source == null) {
      return ErrorKind.USAGE.exitCode();
    }
    long chosenSeed = Objects.requireNonNullElse(seed, source.defaultSeed());
    LabPlan plan = LabPlan.of(source.at(chosenSeed), LabPlan.Machine.local());
    Path path = directory == null ? unused(Path.of("chaos-" + chosenSeed)) : directory;
    if (Files.exists(path)) {
      throw new ApiException(ErrorKind.USAGE, path + " already exists: use a new --dir");
    }
    tell(
        "%s, seed %d: simulating, then running %d hosts for %d s in lab %s; report: %s%n"
            .formatted(
                plan.scenario().name(),
                chosenSeed,
                plan.scenario().hosts().size(),
                plan.scenario().endMillis() / 1000,
                Testbed.name(),
                path));
    Comparison result = new ScenarioRun(plan).run(Testbed.name(), path);
    output.print(result, () -> ComparisonText.of(result));
    return Exit.of(List.of(result.outcome()));
  }

  private int run(RunDirectory folder) throws IOException {
    RunPlan plan = folder.plan();
    int before = folder.summary().rounds();
    try (Testbed stage = stage(plan, folder)) {
      stage.run(folder, timeLimit.untilNanos(), this::show);
    }
    RunSummary summary = folder.summary();
    if (summary.rounds() == before && before < plan.rounds()) {
      throw new ApiException(ErrorKind.REFUSED, TimeLimitOption.TOO_SHORT);
    }
    output.print(summary, () -> RunText.of(summary));
    return Exit.of(List.of(summary.outcome()));
  }

  private Testbed stage(RunPlan plan, RunDirectory folder) {
    Access access = plan.access();
    if (access != null) {
      AgentClients reached = ServiceOptions.reach(plan, access); // again: the run may be an old one
      tell("live cluster of %d hosts; report: %s%n".formatted(plan.hosts(), folder.path()));
      return new Testbed(
          ServiceCluster.enter(access, reached, plan.seed(), folder.commandsLog(), this::note));
    }
    tell(
        "%s %s: starting %d hosts; report: %s%n"
            .formatted(plan.backend(), Testbed.name(), plan.hosts(), folder.path()));
    return new Testbed(
        Backend.valueOf(plan.backend()),
        plan.hosts(),
        Testbed.spec(plan.workload(), plan.nemesis()));
  }

  private RunDirectory begin() throws IOException {
    RunPlan plan = plan();
    return RunDirectory.create(
        directory == null ? unused(Path.of("chaos-" + plan.seed())) : directory, plan);
  }

  /** Adds a numeric suffix if needed, since the command that repeats a run names no directory. */
  static Path unused(Path wanted) {
    Path path = wanted;
    for (int number = 2; Files.exists(path); number++) {
      path = Path.of(wanted + "-" + number);
    }
    return path;
  }

  /** Validates the options and builds the plan of a new run. */
  RunPlan plan() {
    long drawn = seed == null ? ThreadLocalRandom.current().nextLong(1, 1_000_000_000) : seed;
    Workload clients = Workloads.named(Objects.requireNonNullElse(workload, "names"));
    Access access = service.access();
    if (access != null && (backend != null || hosts != null)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--socket selects a live cluster and cannot be combined with --backend or --nodes");
    }
    int many = access == null ? Objects.requireNonNullElse(hosts, HOSTS) : access.sockets().size();
    int usual = access == null ? ROUNDS : 1; // each may restart all agents, or upgrade them
    RunPlan plan =
        new RunPlan(
            access == null
                ? Objects.requireNonNullElse(backend, Backend.lab).name()
                : ServiceOptions.BACKEND,
            clients.name(),
            Objects.requireNonNullElse(
                nemesis, access == null ? "kill" : ServiceOptions.nemesis(access)),
            many,
            Objects.requireNonNullElse(rounds, timeLimit.isGiven() ? RunPlan.MAX_ROUNDS : usual),
            Objects.requireNonNullElse(rate, access == null ? RATE : RATE_IN_SERVICE),
            drawn,
            Objects.requireNonNullElse(hold, Hold.of(clients, many)),
            calm.millis(),
            access);
    checkRounds(plan.rounds());
    checkRate(plan.rate());
    if (access != null) {
      return plan.on(access.to(ServiceOptions.reach(plan, access).nodes()));
    }
    for (List<TargetedNemesis> round : Nemeses.named(plan.nemesis())) {
      round.forEach(aim -> fit(aim, clients));
      round.forEach(aim -> aim.check(plan.hosts()));
    }
    if (plan.hosts() < HOSTS) {
      throw new ApiException(
          ErrorKind.USAGE, "--nodes must be at least 3 for a quorum to survive a failure");
    }
    Backend.valueOf(plan.backend())
        .check(plan.hosts(), Testbed.spec(plan.workload(), plan.nemesis()));
    return plan;
  }

  static void checkRounds(int rounds) {
    if (rounds < 1 || rounds > RunPlan.MAX_ROUNDS) {
      throw new ApiException(ErrorKind.USAGE, "--rounds must be 1 to " + RunPlan.MAX_ROUNDS);
    }
  }

  static void checkRate(double rate) {
    if (!(rate >= 1 && rate <= MAX_RATE)) {
      throw new ApiException(
          ErrorKind.USAGE, "--rate must be 1 to " + MAX_RATE + " calls per second");
    }
  }

  /** Refuses a nemesis that would have nothing to disturb. */
  private static void fit(TargetedNemesis aim, Workload clients) {
    if (!aim.nemesis().fits(clients.hasEndpoints())) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'%s' needs endpoints, but '%s' creates none: use the workload 'addresses' or 'traffic'"
              .formatted(aim.nemesis().name(), clients.name()));
    }
  }

  private RunDirectory resume(Path path) {
    if (calm.isGiven()
        || service.isGiven()
        || Stream.of(backend, workload, nemesis, hosts, rate, hold, seed, directory)
            .anyMatch(Objects::nonNull)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--resume reuses the original settings and accepts only --rounds and --time-limit");
    }
    if (rounds != null) {
      checkRounds(rounds);
    }
    return RunDirectory.open(path);
  }

  private void show(RoundResult round) {
    tell(RunText.of(round));
  }

  /** Prints a notice to standard error immediately, whatever the output format. */
  private void note(String line) {
    output.err().println("weft: " + line);
    output.err().flush();
  }

  private void tell(String text) {
    if (output.format() == OutputFormat.table) {
      output.out().print(text);
      output.out().flush();
    }
  }
}
