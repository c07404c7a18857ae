package io.weft.node.underlay;

import io.weft.node.api.ApiException;
import io.weft.node.control.ControlLoop;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.driver.DataPlane;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link HostTask}s after the kernel or the plan changes, and collects their problems. */
public final class HostMonitor implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(HostMonitor.class);
  private static final long PAUSE_MILLIS = 1_000;

  /** The longest time between runs, since counters change without a notification. */
  private static final long IDLE_SECONDS = 15;

  private final CoreClient core;

  private final List<HostTask> tasks;
  private final Thread thread =
      Thread.ofPlatform().name("weft-host-monitor").daemon().unstarted(this::run);

  private volatile List<Problem> reported = List.of();
  private volatile boolean closed;
  private final Semaphore wakeups = new Semaphore(0);
  private long revision = -1;

  public HostMonitor(WeftConfig settings, InetAddress local, DataPlane plane, ControlLoop loop) {
    core = new CoreClient(loop);
    loop.afterEachStep(this::observe);
    Consumer<HostInput> inputs = loop::put;
    inputs.accept(new UnderlayInput.Bound(local));
    tasks =
        new ArrayList<>(
            List.of(
                new FloodTask(settings.vxlan().floodLimit()),
                new LinkMtuTask(settings, local, plane, inputs),
                new AdvertisedLinkTask(core),
                new RouteTask()));
  }

  /** Adds a task; call it before {@link #start}. */
  public void add(HostTask task) {
    tasks.add(task);
  }

  /** Requests a run. Thread-safe. */
  public void wake() {
    wakeups.release();
  }

  private void observe(PeerQueries host) {
    long latest = host.topologyRevision() + host.appliedPlanVersion();
    if (revision != latest) {
      revision = latest;
      wake();
    }
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!closed) {
        if (wakeups.tryAcquire(IDLE_SECONDS, TimeUnit.SECONDS)) {
          Thread.sleep(PAUSE_MILLIS);
        }
        wakeups.drainPermits();
        try {
          runTasks(core.read(HostMonitor::snapshot));
        } catch (ApiException e) {
          LOG.debug("event=host-check-skipped cause=\"{}\"", e.getMessage());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void runTasks(HostTask.Snapshot state) {
    List<Problem> problems = new ArrayList<>();
    for (HostTask task : tasks) {
      try {
        problems.addAll(task.run(state));
      } catch (RuntimeException e) {
        LOG.debug("event=host-check-failed", e);
        wake();
        problems.add(
            Problem.warn(
                "host-check-failed",
                "cannot check this host's settings: " + e.getMessage(),
                "set log.level to debug for details"));
      }
    }
    reported = problems;
    if (tasks.stream().anyMatch(HostTask::needsRetry)) {
      wake();
    }
  }

  /** Reports the problems of the last run; thread-safe. */
  public void problems(Consumer<Problem> report) {
    reported.forEach(report);
  }

  private static HostTask.Snapshot snapshot(HostQueries core) {
    return new HostTask.Snapshot(
        core.localEndpoints(),
        List.copyOf(core.registry().networks()),
        core.linkMtu(),
        core.tunnelMtu());
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
