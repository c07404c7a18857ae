package io.weft.chaos.cli;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Nemeses;
import io.weft.chaos.run.ChaosRun;
import io.weft.chaos.run.RoundResult;
import io.weft.chaos.run.RunDirectory;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Owns the cluster that a command runs on, and removes it however the command exits. */
final class Testbed implements AutoCloseable {
  private final LiveCluster cluster;
  private final Thread hook = new Thread(this::interrupt, "weft-chaos-cleanup");
  private volatile @Nullable ChaosRun running;
  private volatile boolean interrupted;

  Testbed(Backend backend, int hosts, ClusterSpec outfit) {
    this(backend.up(name(), hosts, outfit));
  }

  Testbed(LiveCluster cluster) {
    this.cluster = cluster;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** The cluster features that the workload and faults require. */
  static ClusterSpec spec(String workload, String nemesis) {
    ClusterSpec needed = Nemeses.needs(nemesis);
    boolean wipes =
        Nemeses.named(nemesis).stream()
            .flatMap(List::stream)
            .anyMatch(fault -> fault.nemesis().name().equals("wipe"));
    // That workload reuses a wiped host's address within the round.
    return wipes && workload.equals("features")
        ? needed.and(ClusterSpec.of(ClusterSpec.Part.SHORT_QUARANTINE))
        : needed;
  }

  /** The cluster's name, derived from this process's PID. */
  static String name() {
    return "chaos-" + Long.toString(ProcessHandle.current().pid(), Character.MAX_RADIX);
  }

  /**
   * Runs the remaining rounds of a run directory.
   *
   * @param untilNanos no round begins after this, by {@link System#nanoTime}
   */
  void run(RunDirectory folder, long untilNanos, Consumer<RoundResult> told) throws IOException {
    ChaosRun run = new ChaosRun(cluster, folder);
    running = run;
    awaitEnd();
    try {
      run.run(untilNanos, told);
    } catch (RuntimeException | IOException e) {
      awaitEnd();
      throw e;
    }
  }

  /** Tears down the cluster on Ctrl-C. The results so far stay in the run directory. */
  private void interrupt() {
    interrupted = true;
    ChaosRun run = running;
    if (run != null) {
      run.abandon();
    }
    cluster.close();
  }

  /**
   * After Ctrl-C, blocks until the process exits, so that errors from the removed cluster are not
   * reported.
   */
  private void awaitEnd() {
    while (interrupted) {
      try {
        Thread.sleep(Long.MAX_VALUE);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  @Override
  public void close() {
    cluster.close();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      return; // the process ends, and the hook finds nothing left to do
    }
  }
}
