package io.weft.runtimes.docker;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that runs a pass when asked, soon again if it did not settle, and in full every ten
 * seconds.
 */
final class ControlLoop {
  private static final Logger LOG = LoggerFactory.getLogger(ControlLoop.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long RESYNC_NANOS = TimeUnit.SECONDS.toNanos(10);

  interface Pass {
    /** Returns whether everything has settled. */
    boolean run(boolean full) throws IOException;
  }

  private final Pass pass;
  private final Thread thread;

  /** Requests for a pass, each completed after it. */
  private final BlockingQueue<CompletableFuture<Boolean>> requests = new LinkedBlockingQueue<>();

  private volatile long fullAtNanos = System.nanoTime();
  private volatile boolean stopped;
  private volatile String failure = "";

  ControlLoop(String name, Pass pass) {
    this.pass = pass;
    thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Asks for a pass without blocking. */
  void wake() {
    if (requests.isEmpty()) {
      var _ = request();
    }
  }

  void wakeInFull() {
    fullAtNanos = System.nanoTime();
    wake();
  }

  CompletableFuture<Boolean> request() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    requests.add(done);
    return done;
  }

  /** Why the last pass failed. */
  Optional<String> failure() {
    return Optional.of(failure).filter(text -> !text.isEmpty());
  }

  private void run() {
    boolean settled = true;
    while (!stopped) {
      List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
      try {
        Optional.ofNullable(
                requests.poll(
                    settled ? fullAtNanos - System.nanoTime() : RETRY_NANOS, TimeUnit.NANOSECONDS))
            .ifPresent(waiting::add);
        requests.drainTo(waiting);
        boolean full = System.nanoTime() - fullAtNanos >= 0;
        if (full) {
          fullAtNanos = System.nanoTime() + RESYNC_NANOS;
        }
        settled = pass.run(full);
        failure = "";
      } catch (InterruptedException _) {
        return;
      } catch (IOException | RuntimeException e) {
        settled = false;
        if (!stopped && !e.toString().equals(failure)) {
          failure = e.toString();
          LOG.warn("event=docker-reconcile-failed cause=\"{}\"", failure);
        }
      } finally {
        waiting.forEach(request -> request.complete(true));
      }
    }
  }

  void stop() {
    stopped = true;
    thread.interrupt();
    try {
      var _ = thread.join(Duration.ofNanos(RETRY_NANOS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
