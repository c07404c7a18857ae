package io.weft.chaos.sim.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.table.Table;
import io.weft.simulator.gossip.CrowdObserver;
import io.weft.simulator.gossip.CrowdTrial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code weft sim crowd}. */
@Command(
    name = "crowd",
    description = {
      "Measure failure detection among thousands of hosts after a crash or partition.",
      "Runs the production membership code, without registry or tunnels, at 1 %% datagram loss.",
      "The fault is injected after 10 virtual seconds."
    },
    footer = {
      "",
      "Examples:",
      "  weft sim crowd --hosts 5000 --kill 50 --report crowd.html",
      "  weft sim crowd --hosts 1000 --cut 300 --for 30 --seconds 90"
    })
final class CrowdCommand implements Callable<Integer> {
  private static final int MAX_HOSTS = 10_000;
  private static final int MAX_SECONDS = 86_400;
  private static final int KILLED = 10;

  /** Memory per pair of hosts, for the membership view and the report. */
  private static final long BYTES_A_PAIR = 180;

  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final SeedOption seed = new SeedOption();

  @Option(
      names = "--hosts",
      paramLabel = "N",
      description = "2 to 10000. Default: ${DEFAULT-VALUE}.")
  private int hosts = 1_000;

  @Option(
      names = "--kill",
      paramLabel = "N",
      description = "Number of hosts to crash. Default: 10, or none with --cut.")
  private @Nullable Integer kill;

  @Option(
      names = "--cut",
      paramLabel = "N",
      description = "Number of hosts to partition from the rest. Default: none.")
  private int cut;

  @Option(
      names = "--for",
      paramLabel = "S",
      description = "Duration of the partition. Default: ${DEFAULT-VALUE} s.")
  private int cutSeconds = 30;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "How long to observe after injecting the fault. Default: ${DEFAULT-VALUE} s.")
  private int seconds = 60;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Write an HTML report to this file.")
  private @Nullable Path report;

  /** The command's output. Times are in seconds, and null for a stage that was never reached. */
  record View(
      int hosts,
      int killed,
      int cut,
      @Nullable Double firstSeconds,
      @Nullable Double halfSeconds,
      @Nullable Double allSeconds,
      @Nullable Integer wronglyFailed,
      @Nullable Double wholeSeconds,
      double bytesPerHostSecond,
      String traceHash) {}

  @Override
  public Integer call() throws IOException {
    int killed = kill != null ? kill : cut > 0 ? 0 : Math.min(KILLED, hosts - 1);
    check(killed);
    CrowdTrial.Plan plan =
        new CrowdTrial.Plan(
            seed.seed(),
            hosts,
            killed,
            cut,
            TimeUnit.SECONDS.toNanos(cutSeconds),
            TimeUnit.SECONDS.toNanos(seconds));
    CrowdReport picture = report == null ? null : new CrowdReport(plan);
    Progress progress = new Progress(output.err(), "virtual s");
    long all = Duration.ofNanos(CrowdTrial.STRIKES_NANOS).toSeconds() + seconds;
    CrowdTrial.Outcome outcome =
        CrowdTrial.run(
            plan,
            picture == null ? CrowdObserver.NONE : picture,
            now -> progress.at(TimeUnit.NANOSECONDS.toSeconds(now), all, Long.MAX_VALUE, ""));
    progress.clear();
    if (report != null && picture != null) {
      Files.writeString(report, picture.html(outcome, command(killed)));
    }
    View view =
        new View(
            hosts,
            killed,
            cut,
            seconds(outcome.first()),
            seconds(outcome.half()),
            seconds(outcome.all()),
            outcome.wrong(),
            seconds(outcome.whole()),
            outcome.bytes(),
            outcome.traceHash());
    output.print(view, () -> text(view));
    return Exit.HOLDS;
  }

  private void check(int killed) {
    if (hosts < 2 || hosts > MAX_HOSTS || killed < 0 || cut < 0 || (long) killed + cut >= hosts) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--hosts must be 2 to %d, and --kill and --cut together less than that, not %d, %d and %d"
              .formatted(MAX_HOSTS, hosts, killed, cut));
    }
    if (killed + cut == 0) {
      throw new ApiException(ErrorKind.USAGE, "no fault specified: use --kill or --cut");
    }
    if (seconds < 1
        || seconds > MAX_SECONDS
        || cutSeconds < 1
        || (cut > 0 && cutSeconds > seconds)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--seconds must be 1 to %d, and --for at least 1 and no more than that, not %d and %d"
              .formatted(MAX_SECONDS, seconds, cutSeconds));
    }
    if (report != null) {
      OutFile.check(report);
    }
    long needed = (BYTES_A_PAIR * hosts * hosts) >> 20;
    long there = Runtime.getRuntime().maxMemory() >> 20;
    if (needed > there) {
      throw new ApiException(
          ErrorKind.REFUSED,
          ("%d hosts need about %d MB of heap, but only %d are available: reduce --hosts, or set"
                  + " WEFT_JAVA_FLAGS=-Xmx%dm")
              .formatted(hosts, needed, there, needed * 5 / 4)); // not all of it counts as heap
    }
  }

  private String command(int killed) {
    return "weft sim crowd --hosts %d --kill %d%s --seconds %d --seed %d"
        .formatted(
            hosts,
            killed,
            cut > 0 ? " --cut " + cut + " --for " + cutSeconds : "",
            seconds,
            seed.seed());
  }

  private static @Nullable Double seconds(@Nullable Integer millis) {
    return millis == null ? null : millis / 1e3;
  }

  private static String text(View view) {
    Table table =
        new Table(
            "HOSTS",
            "KILLED",
            "CUT OFF",
            "FIRST KNOWS",
            "HALF KNOW",
            "ALL KNOW",
            "WRONGLY FAILED",
            "WHOLE AGAIN",
            "BYTES/S A HOST");
    table.row(
        view.hosts(),
        view.killed(),
        view.cut(),
        Experiments.seconds(view.firstSeconds()),
        Experiments.seconds(view.halfSeconds()),
        Experiments.seconds(view.allSeconds()),
        view.wronglyFailed(),
        Experiments.seconds(view.wholeSeconds()),
        String.format(Locale.ROOT, "%.0f", view.bytesPerHostSecond()));
    return table.format();
  }
}
