package io.weft.linux.conntrack;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/**
 * Runs purges on a thread and socket of their own, since each one walks the whole table. Those that
 * wait with the same filter share one walk.
 */
final class PurgeQueue implements AutoCloseable {
  private record Batch(List<Predicate<ConntrackEntry>> tests, CompletableFuture<Void> done) {}

  private final LinuxConntrack conntrack;
  private final Map<Conntrack.Filter, Batch> waiting = new HashMap<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("weft-conntrack").daemon().factory());

  PurgeQueue(LinuxConntrack conntrack) {
    this.conntrack = conntrack;
  }

  synchronized CompletableFuture<Void> add(
      Conntrack.Filter filter, Predicate<ConntrackEntry> stale) {
    Batch batch = waiting.computeIfAbsent(filter, this::schedule);
    batch.tests().add(stale);
    return batch.done();
  }

  private Batch schedule(Conntrack.Filter filter) {
    List<Predicate<ConntrackEntry>> tests = new ArrayList<>();
    return new Batch(tests, CompletableFuture.runAsync(() -> run(filter, tests), thread));
  }

  private void run(Conntrack.Filter filter, List<Predicate<ConntrackEntry>> tests) {
    synchronized (this) {
      waiting.remove(filter);
    }
    conntrack.purgeNow(filter, entry -> tests.stream().anyMatch(stale -> stale.test(entry)));
  }

  void await() {
    CompletableFuture.runAsync(() -> {}, thread).join();
  }

  /** Finishes the waiting purges, which the next agent would not know about. */
  @Override
  public void close() {
    thread.close();
    conntrack.close();
  }
}
