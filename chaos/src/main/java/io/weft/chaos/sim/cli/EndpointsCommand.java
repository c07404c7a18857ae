package io.weft.chaos.sim.cli;

import io.weft.gossip.GossipConfig;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.table.Table;
import io.weft.simulator.gossip.EndpointPlan;
import io.weft.simulator.gossip.EndpointResult;
import io.weft.simulator.gossip.EndpointRun;
import io.weft.simulator.network.NetworkProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code weft sim endpoints}. */
@Command(
    name = "endpoints",
    description = {
      "Measure how long endpoint changes take to reach every host.",
      "Endpoints are added and removed on all hosts while hosts restart. Latency is measured"
          + " from the",
      "owner's write until the last host sees it, ignoring hosts that are down or up for less"
          + " than 5 s.",
      "Exits 1 if any host is missing a change one minute after the last write."
    },
    footer = {"", "Example:", "  weft sim endpoints --loss 0,5 --seeds 1..10"})
final class EndpointsCommand implements Callable<Integer> {
  private static final double HIGH = 0.9;
  private static final double HIGHER = 0.99;
  private static final double PERCENT = 100;
  private static final int MAX_HOSTS = 1_000;

  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final JobsOption jobs = new JobsOption();

  @Option(names = "--hosts", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
  private int hosts = 25;

  @Option(
      names = "--loss",
      split = ",",
      paramLabel = "PERCENT",
      description =
          "Datagram loss rates, one run each; links are lossless. Default: ${DEFAULT-VALUE}.")
  private List<Double> losses = List.of(0.0, 5.0);

  @Option(
      names = "--change",
      paramLabel = "MS",
      description =
          "Mean interval between endpoint changes per host, in milliseconds. Default:"
              + " ${DEFAULT-VALUE}.")
  private long changeMillis = 1_000;

  @Option(
      names = "--restart",
      paramLabel = "S",
      description = "How often a host restarts; 0 for never. Default: ${DEFAULT-VALUE}.")
  private long restartSeconds = 20;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Duration in virtual seconds. Default: ${DEFAULT-VALUE}.")
  private long seconds = 300;

  @Option(
      names = "--seeds",
      paramLabel = "A..B",
      converter = SeedRange.Converter.class,
      description = "Default: 1..10.")
  private SeedRange seeds = new SeedRange(1, 10);

  /**
   * The results of all runs at one loss rate; times in seconds until the last host had a change.
   */
  record Row(
      double lossPercent,
      long changes,
      @Nullable Double medianSeconds,
      @Nullable Double p90Seconds,
      @Nullable Double p99Seconds,
      @Nullable Double worstSeconds,
      @Nullable Double oneHostP99Seconds,
      long missing) {}

  /** The command's output. */
  record View(int hosts, long changeMillis, long restartSeconds, String seeds, List<Row> rows) {
    View {
      rows = List.copyOf(rows);
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    if (hosts < 2 || hosts > MAX_HOSTS || changeMillis < 1 || restartSeconds < 0 || seconds < 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--hosts must be 2 to "
              + MAX_HOSTS
              + ", --change and --seconds at least 1, --restart at least 0");
    }
    for (double loss : losses) {
      if (!(loss >= 0 && loss < PERCENT)) {
        throw new ApiException(ErrorKind.USAGE, "--loss must be 0 to below 100, not " + loss);
      }
    }
    List<Long> allSeeds = LongStream.rangeClosed(seeds.first(), seeds.last()).boxed().toList();
    List<Row> rows = new ArrayList<>();
    for (double loss : losses) {
      rows.add(row(loss, jobs.run(allSeeds, seed -> run(seed, loss))));
    }
    View view =
        new View(hosts, changeMillis, restartSeconds, seeds.first() + ".." + seeds.last(), rows);
    output.print(view, () -> text(view));
    return rows.stream().allMatch(r -> r.missing() == 0) ? Exit.HOLDS : Exit.VIOLATED;
  }

  private EndpointResult run(long seed, double loss) {
    return EndpointRun.of(
        new EndpointPlan(
            seed,
            hosts,
            GossipConfig.defaults(),
            NetworkProfile.site().withLoss(loss / PERCENT),
            TimeUnit.MILLISECONDS.toNanos(changeMillis),
            TimeUnit.SECONDS.toNanos(restartSeconds),
            TimeUnit.SECONDS.toNanos(seconds)));
  }

  private static Row row(double loss, List<EndpointResult> results) {
    List<Long> all = Experiments.sorted(results, EndpointResult::allNanos);
    List<Long> each = Experiments.sorted(results, EndpointResult::eachNanos);
    return new Row(
        loss,
        all.size(),
        Experiments.quantile(all, 1.0 / 2),
        Experiments.quantile(all, HIGH),
        Experiments.quantile(all, HIGHER),
        Experiments.quantile(all, 1),
        Experiments.quantile(each, HIGHER),
        results.stream().mapToLong(EndpointResult::missing).sum());
  }

  private static String text(View view) {
    Table table =
        new Table("LOSS", "CHANGES", "50 %", "90 %", "99 %", "WORST", "ONE HOST 99 %", "MISSING");
    for (Row r : view.rows()) {
      table.row(
          Experiments.percent(r.lossPercent() / PERCENT, 1),
          r.changes(),
          Experiments.seconds(r.medianSeconds()),
          Experiments.seconds(r.p90Seconds()),
          Experiments.seconds(r.p99Seconds()),
          Experiments.seconds(r.worstSeconds()),
          Experiments.seconds(r.oneHostP99Seconds()),
          r.missing());
    }
    return table.format();
  }
}
