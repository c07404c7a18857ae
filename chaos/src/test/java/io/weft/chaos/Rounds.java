package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.run.ChaosRun;
import io.weft.chaos.run.Hold;
import io.weft.chaos.run.RoundResult;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunPlan;
import io.weft.node.cli.WeftMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Rounds of a run, as the command does them, on a cluster that is up. */
final class Rounds {
  private Rounds() {}

  /** Does them, and asserts that all hold, also when they are checked again from what was kept. */
  static void hold(
      LiveCluster cluster, String backend, String name, String workload, String nemesis, int rounds)
      throws IOException {
    long seed = ThreadLocalRandom.current().nextLong(1, 1_000_000);
    hold(cluster, backend, name, workload, nemesis, rounds, seed);
  }

  /** The same with a fixed seed, which must be unique among the runs of that name. */
  static void hold(
      LiveCluster cluster,
      String backend,
      String name,
      String workload,
      String nemesis,
      int rounds,
      long seed)
      throws IOException {
    Path report = Path.of("target", "chaos", name + "-" + seed);
    int hosts = cluster.hosts().size();
    RunDirectory folder =
        RunDirectory.create(
            report,
            new RunPlan(backend, workload, nemesis, hosts, rounds, 40, seed, Hold.SHORT, 0));
    List<RoundResult> results = new ArrayList<>();

    new ChaosRun(cluster, folder).run(System.nanoTime() + Long.MAX_VALUE / 2, results::add);

    assertThat(results).as(folder.plan().command()).hasSize(rounds);
    assertThat(results)
        .allSatisfy(round -> {
          assertThat(round.violations()).as("round %s", round).isEmpty();
          assertThat(round.gaps()).isEmpty();
          assertThat(round.answered()).isPositive();
        });
    String first = cluster.hosts().getFirst();
    if (cluster.client(first).status().driver().equals("user")) {
      assertThat(results.getLast().footprints()).containsKeys(first, first + " encryptor");
    }
    assertThat(weft("chaos", "report", report.toString(), "--check")).isZero();
  }

  private static int weft(String... line) {
    StringWriter printed = new StringWriter();
    int code = WeftMain.run(new PrintWriter(printed), new PrintWriter(printed), line);
    assertThat(printed.toString()).contains("VALID").doesNotContain("INVALID");
    return code;
  }
}
