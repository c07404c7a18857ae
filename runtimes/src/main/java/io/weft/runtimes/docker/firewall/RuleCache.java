package io.weft.runtimes.docker.firewall;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host's rules, so that a container's start runs no firewall program unless the operator
 * has just changed them. Nothing is read or watched before the first call. Thread-safe.
 */
public final class RuleCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RuleCache.class);

  /** The longest wait for a read. Docker gives up on a Join after 30 s. */
  private static final long WAIT_SECONDS = 8;

  /** The pause between background reads, for rules that change constantly. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** When to read again without a notification, such as after a failure. */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Runnable onRead;
  private final ExecutorService reader =
      new ThreadPoolExecutor(
          0,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().name("weft-docker-firewall").daemon().factory());
  private @Nullable RuleWatch watch;
  private boolean closed;

  /** The read that will have every change that the watch has reported. */
  private CompletableFuture<BridgeRules> current =
      CompletableFuture.completedFuture(BridgeRules.none());

  private BridgeRules latest = BridgeRules.none();

  /** Whether a read is queued that has not begun. */
  private boolean queued;

  /** Whether the last read failed without a long wait. A repair sends no notification. */
  private boolean worthRetrying;

  private int unfinished;
  private long readNanos;

  /** The callback runs after each read. */
  public RuleCache(Runnable onRead) {
    this.onRead = onRead;
  }

  /** The rules as they are now. Waits for a read if they have changed. */
  public BridgeRules current() {
    CompletableFuture<BridgeRules> pending;
    BridgeRules overdue;
    synchronized (this) {
      readIfChanged();
      if (worthRetrying && unfinished == 0 && !closed) {
        current = read();
      }
      pending = current;
      overdue = latest.failed("the rules, because a firewall program does not respond");
    }
    return pending.copy().completeOnTimeout(overdue, WAIT_SECONDS, TimeUnit.SECONDS).join();
  }

  /** The rules as last read. Starts a read in the background if they have changed. */
  public synchronized BridgeRules latest() {
    long age = System.nanoTime() - readNanos;
    if (watch == null || (unfinished == 0 && age >= PAUSE_NANOS)) {
      readIfChanged();
      if (unfinished == 0 && age >= MAX_AGE_NANOS && !closed) {
        var _ = read(); // without a known change, no container waits for it
      }
    }
    return latest;
  }

  private void readIfChanged() {
    if (closed) {
      return;
    }
    boolean changed = watch == null || watch.takeChanged();
    if (watch == null) {
      watch = new RuleWatch();
    }
    if (changed && !(queued && !current.isDone())) {
      current = read();
    }
  }

  private CompletableFuture<BridgeRules> read() {
    queued = true;
    unfinished++;
    return CompletableFuture.supplyAsync(this::readNow, reader);
  }

  private BridgeRules readNow() {
    long startNanos = System.nanoTime();
    BridgeRules rules;
    synchronized (this) {
      queued = false;
      rules = latest;
    }
    try {
      rules = BridgeRules.read().completedBy(rules);
    } catch (RuntimeException e) {
      LOG.warn("event=docker-firewall-unreadable", e);
      rules = rules.failed("the rules: " + e);
    }
    synchronized (this) {
      latest = rules;
      readNanos = System.nanoTime();
      worthRetrying =
          rules.unreadable().isPresent()
              && readNanos - startNanos < TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
      if (--unfinished == 0) {
        current = CompletableFuture.completedFuture(rules);
      }
    }
    onRead.run();
    return rules;
  }

  @Override
  public synchronized void close() {
    closed = true;
    reader.shutdownNow();
    if (watch != null) {
      watch.close();
    }
  }
}
