package io.weft.chaos.sim.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.table.Table;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.whatif.Analysis;
import io.weft.simulator.whatif.Loss;
import io.weft.simulator.whatif.Prediction;
import io.weft.simulator.whatif.Summaries;
import io.weft.simulator.whatif.WhatIf;
import io.weft.simulator.whatif.WhatIfException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Simulates losses in parallel, with progress and a time limit. */
final class WhatIfRuns {
  /** From this size on, a run is long enough to announce even without a terminal. */
  private static final int MANY_HOSTS = 25;

  private final PrintWriter err;
  private final int threads;
  private final long limitNanos;
  private final long startNanos = System.nanoTime();

  WhatIfRuns(PrintWriter err, int threads, double minutes) {
    this.err = err;
    this.threads = threads;
    limitNanos = (long) (minutes * 60e9);
  }

  Analysis run(Scenario scenario, List<String> warnings, Function<WhatIf, List<Loss>> select)
      throws InterruptedException {
    Runs.quietly();
    int hosts = scenario.hosts().size();
    if (hosts >= MANY_HOSTS || new Progress(err, "").shown()) {
      err.printf("Forming a simulated cluster of %s...%n", Summaries.count(hosts, "host")).flush();
    }
    try {
      WhatIf whatIf = new WhatIf(scenario);
      List<Loss> losses = select.apply(whatIf);
      if (hosts >= MANY_HOSTS) {
        err.printf(
                "That took %.0f s, and each loss repeats it: %d to go, %d at a time. --only and --minutes limit the work.%n",
                (System.nanoTime() - startNanos) / 1e9, losses.size(), threads)
            .flush();
      }
      return whatIf.analysis(warnings, predict(whatIf, losses));
    } catch (WhatIfException e) {
      throw new ApiException(ErrorKind.REFUSED, String.valueOf(e.getMessage()), e);
    }
  }

  private List<Prediction> predict(WhatIf whatIf, List<Loss> losses) throws InterruptedException {
    Progress progress = new Progress(err, "losses");
    List<Prediction> predictions = new ArrayList<>();
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      // A zone of one host needs no run of its own.
      Map<List<String>, Future<Prediction>> runs = new HashMap<>();
      List<Future<Prediction>> results =
          losses.stream()
              .map(loss ->
                  runs.computeIfAbsent(loss.hosts(), _ -> pool.submit(() -> inTime(whatIf, loss))))
              .toList();
      for (Loss loss : losses) {
        progress.at(predictions.size(), losses.size(), limitNanos, Table.printable(loss.title()));
        try {
          predictions.add(results.get(predictions.size()).get().about(loss));
        } catch (ExecutionException e) {
          predictions.add(
              Prediction.unknown(
                  loss,
                  e.getCause() instanceof OutOfMemoryError
                      ? "out of memory; lower --jobs"
                      : "the run aborted: " + e.getCause()));
        }
      }
    } finally {
      pool.shutdownNow();
      progress.clear();
    }
    return predictions;
  }

  private Prediction inTime(WhatIf whatIf, Loss loss) {
    return System.nanoTime() - startNanos < limitNanos
        ? whatIf.predict(loss)
        : Prediction.unknown(loss, "out of time; raise --minutes");
  }
}
