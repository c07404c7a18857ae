package io.weft.chaos.sim.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The number of parallel runs. */
final class JobsOption {
  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Number of parallel runs (default: the number of cores).")
  private @Nullable Integer jobs;

  /**
   * The value of {@code --jobs}, by default the number of CPUs.
   *
   * @throws ApiException of kind USAGE if the value is below 1
   */
  int threads() {
    int threads = jobs == null ? Runtime.getRuntime().availableProcessors() : jobs;
    if (threads < 1) {
      throw new ApiException(ErrorKind.USAGE, "--jobs must be above 0");
    }
    return threads;
  }

  /** Runs every plan, and returns the results in the plans' order. */
  <P, R> List<R> run(List<P> plans, Function<P, R> runner) throws InterruptedException {
    try (ExecutorService pool = Executors.newFixedThreadPool(threads())) {
      List<Future<R>> futures =
          plans.stream().map(plan -> pool.submit(() -> runner.apply(plan))).toList();
      List<R> results = new ArrayList<>();
      for (Future<R> future : futures) {
        try {
          results.add(future.get());
        } catch (ExecutionException e) {
          pool.shutdownNow();
          throw new IllegalStateException("a run aborted: " + e.getCause(), e);
        }
      }
      return results;
    }
  }

  /** Runs in parallel, with a progress line on {@code err}. */
  <R> List<R> runWithProgress(List<Supplier<R>> runs, PrintWriter err) throws InterruptedException {
    Progress progress = new Progress(err, "runs");
    AtomicInteger done = new AtomicInteger();
    progress.at(0, runs.size(), Long.MAX_VALUE, "");
    List<R> results =
        run(
            runs,
            each -> {
              R result = each.get();
              progress.at(done.incrementAndGet(), runs.size(), Long.MAX_VALUE, "");
              return result;
            });
    progress.clear();
    return results;
  }
}
