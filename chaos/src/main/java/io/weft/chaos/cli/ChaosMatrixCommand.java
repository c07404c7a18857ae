package io.weft.chaos.cli;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.nemesis.Nemeses;
import io.weft.chaos.nemesis.Nemesis;
import io.weft.chaos.nemesis.TargetedNemesis;
import io.weft.chaos.run.Hold;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunPlan;
import io.weft.chaos.run.RunSummary;
import io.weft.chaos.workload.Workload;
import io.weft.chaos.workload.Workloads;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code weft chaos matrix}. */
@Command(
    name = "matrix",
    description = {
      "Run every combination of workload, nemesis and target.",
      "Completed rounds are skipped, so rerun the command until none are left. A combination"
          + " stops at its first violation; delete its directory to retry it.",
      "Several instances of the same command can run in parallel and share the work.",
      "Exit codes: 0 no violations so far; 1 violation; 5 something could not be run or"
          + " checked."
    },
    footer = {
      "",
      "Examples:",
      "  weft chaos matrix --dir matrix --nodes 5 --rounds 5 --time-limit 2h",
      "  weft chaos matrix --dir matrix --workload names --nemesis kill,partition"
    })
final class ChaosMatrixCommand implements Callable<Integer> {
  private static final int FEWEST_HOSTS = 3;

  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final TimeLimitOption timeLimit = new TimeLimitOption();
  @Mixin private final CalmOption calm = new CalmOption();

  @Option(
      names = "--backend",
      defaultValue = "lab",
      description = "Where the agents run: ${COMPLETION-CANDIDATES}; default: lab.")
  private Backend backend = Backend.lab;

  @Option(
      names = "--workload",
      split = ",",
      paramLabel = "W",
      description = "Comma-separated workloads; default: all except 'flood'.")
  private List<String> workloads = List.of();

  @Option(
      names = "--nemesis",
      split = ",",
      paramLabel = "N",
      description =
          "Comma-separated nemeses, optionally with a target ('kill:leader'); default: all that"
              + " need no special lab or kernel, except 'none'.")
  private List<String> nemeses = List.of();

  @Option(names = "--nodes", defaultValue = "5", paramLabel = "N", description = "Default: 5.")
  private int hosts;

  @Option(
      names = "--rounds",
      defaultValue = "3",
      paramLabel = "N",
      description = "Rounds per combination; default: 3.")
  private int rounds;

  @Option(
      names = "--hold",
      paramLabel = "T[..T]",
      converter = HoldConverter.class,
      description = HoldConverter.HELP)
  private @Nullable Hold hold;

  @Option(
      names = "--rate",
      defaultValue = "20",
      paramLabel = "N",
      description = "Approximate client calls per second, 1 to 10000; default: 20.")
  private double rate;

  @Option(names = "--seed", defaultValue = "1", paramLabel = "N", description = "Default: 1.")
  private long seed;

  @Option(names = "--dir", required = true, paramLabel = "DIR", description = "Output directory.")
  private Path directory = Path.of("");

  /** One workload with one fault and target. */
  private record Cell(Workload workload, TargetedNemesis aim) {}

  @Override
  public Integer call() throws IOException {
    long untilNanos = timeLimit.untilNanos();
    if (hosts < FEWEST_HOSTS) {
      throw new ApiException(ErrorKind.USAGE, "--nodes must be at least " + FEWEST_HOSTS);
    }
    ChaosRunCommand.checkRounds(rounds);
    ChaosRunCommand.checkRate(rate);
    List<Cell> cells = cells();
    backend.check(hosts, outfit());
    MatrixDirectory matrix = new MatrixDirectory(directory);
    List<RunDirectory> folders = matrix.begin(cells.stream().map(this::plan).toList());
    MatrixView before = MatrixView.of(folders, List.of());
    if (output.format() == OutputFormat.table) {
      output.out().printf("%d combinations, %d rounds left%n", cells.size(), before.left());
      output.out().printf("report: %s%n", directory.resolve("index.html"));
      output.out().flush();
    }
    List<String> errors = new ArrayList<>();
    boolean shared = false;
    try (Stages stages = new Stages()) {
      for (RunDirectory folder : folders) {
        try (Closeable claim = folder.claim()) {
          if (claim == null) {
            shared = true;
          } else if (untilNanos - System.nanoTime() > 0) {
            goOn(folder, stages, errors);
          }
        }
      }
    }
    matrix.draw();
    MatrixView all = MatrixView.of(folders, errors);
    if (!shared && errors.isEmpty() && all.done() == before.done() && all.left() > 0) {
      throw new ApiException(ErrorKind.REFUSED, TimeLimitOption.TOO_SHORT);
    }
    output.print(all, all::text);
    return all.exitCode();
  }

  private void goOn(RunDirectory folder, Stages stages, List<String> errors) throws IOException {
    RunSummary sofar = folder.summary();
    if (!sofar.ok() || sofar.rounds() >= rounds) {
      return;
    }
    int parts = folder.parts();
    try {
      stages
          .now(Testbed.spec(sofar.workload(), sofar.nemesis()))
          .run(folder, timeLimit.untilNanos(), _ -> {});
      show(folder.summary());
    } catch (RuntimeException | IOException e) {
      if (folder.parts() == parts) {
        folder.addFailedStart(String.valueOf(e.getMessage()));
      }
      errors.add(folder.path() + ": " + e.getMessage());
      output.err().println("weft: " + errors.getLast());
      stages.end();
    }
    // A failed round may leave the cluster broken, and an upgrade must start from the other
    // build.
    if (!folder.summary().ok() || Nemeses.needs(sofar.nemesis()).otherBuild() != null) {
      stages.end();
    }
  }

  /** The matrix's clusters, created one at a time on demand. */
  private final class Stages implements AutoCloseable {
    private @Nullable Testbed stage;
    private ClusterSpec built = ClusterSpec.PLAIN;

    /**
     * Returns a cluster with exactly these features, so that a cell never inherits another's build
     * or driver.
     */
    Testbed now(ClusterSpec needed) {
      if (!needed.equals(built)) {
        end();
        built = needed;
      }
      Testbed present = stage;
      if (present == null) {
        present = new Testbed(backend, hosts, needed);
        stage = present;
      }
      return present;
    }

    void end() {
      Testbed ending = stage;
      stage = null;
      if (ending != null) {
        ending.close();
      }
    }

    @Override
    public void close() {
      end();
    }
  }

  private ClusterSpec outfit() {
    return nemeses.stream().map(Nemeses::needs).reduce(ClusterSpec.PLAIN, ClusterSpec::and);
  }

  private List<Cell> cells() {
    List<Workload> chosen =
        workloads.isEmpty()
            ? Workloads.all().stream().filter(one -> !one.takesTheMachine()).toList()
            : workloads.stream().map(Workloads::named).toList();
    List<TargetedNemesis> aims =
        nemeses.isEmpty()
            ? Nemeses.all().stream()
                .filter(nemesis -> !nemesis.name().equals("none") && nemesis.worksAnywhere())
                .map(nemesis -> new TargetedNemesis(nemesis, null))
                .toList()
            : nemeses.stream().map(ChaosMatrixCommand::alone).toList();
    List<Cell> cells = new ArrayList<>();
    for (Workload workload : chosen) {
      for (TargetedNemesis aim : aims) {
        Nemesis nemesis = aim.nemesis();
        if (nemesis.fits(workload.hasEndpoints())) {
          aim.each(hosts).forEach(one -> cells.add(new Cell(workload, one)));
        }
      }
    }
    if (cells.isEmpty()) {
      throw new ApiException(
          ErrorKind.USAGE, "none of these nemeses is compatible with these workloads");
    }
    return cells.stream().distinct().toList();
  }

  private static TargetedNemesis alone(String name) {
    List<TargetedNemesis> round = Nemeses.named(name).getFirst();
    if (round.size() > 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'"
              + name
              + "': a matrix runs one nemesis at a time; combine them with 'weft chaos run'");
    }
    return round.getFirst();
  }

  private RunPlan plan(Cell cell) {
    String workload = cell.workload().name();
    String nemesis = cell.aim().name();
    // Each cell has its own seed, which is the same in every part.
    long own = seed + Integer.toUnsignedLong((workload + " " + nemesis).hashCode());
    return new RunPlan(
        backend.name(),
        workload,
        nemesis,
        hosts,
        rounds,
        rate,
        own,
        Objects.requireNonNullElse(hold, Hold.of(cell.workload(), hosts)),
        calm.millis());
  }

  private void show(RunSummary run) {
    if (output.format() == OutputFormat.table) {
      output
          .out()
          .printf(
              "%-9s %-20s %d of %d rounds held, %d calls, %.0f s%n",
              run.workload(), run.nemesis(), run.held(), run.rounds(), run.calls(), run.seconds());
      output.out().flush();
    }
  }
}
