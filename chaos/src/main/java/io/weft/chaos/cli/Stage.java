package io.weft.chaos.cli;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.Outfit;
import io.weft.chaos.run.ChaosRun;
import io.weft.chaos.run.RoundResult;
import io.weft.chaos.run.RunFolder;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The cluster that a command's rounds go on; it is taken away when that ends, however it does. */
final class Stage implements AutoCloseable {
  private final LiveCluster cluster;
  private final Thread hook = new Thread(this::interrupt, "weft-chaos-cleanup");
  private volatile @Nullable ChaosRun running;
  private volatile boolean interrupted;

  Stage(Backend backend, int hosts, Outfit outfit) {
    this(backend.up(name(), hosts, outfit));
  }

  Stage(LiveCluster cluster) {
    this.cluster = cluster;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** What the cluster is called. */
  static String name() {
    return "chaos-" + Long.toString(ProcessHandle.current().pid(), Character.MAX_RADIX);
  }

  /**
   * Does the rounds of a folder that are left.
   *
   * @param untilNanos no round begins after this, by {@link System#nanoTime}
   */
  void run(RunFolder folder, long untilNanos, Consumer<RoundResult> told) throws IOException {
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

  /** On Ctrl-C nothing is left behind either; what the rounds so far came to is in the folder. */
  private void interrupt() {
    interrupted = true;
    ChaosRun run = running;
    if (run != null) {
      run.abandon();
    }
    cluster.close();
  }

  /** Whose cluster was taken away says nothing of it: the process is about to end. */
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
