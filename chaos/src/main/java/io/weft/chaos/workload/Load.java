package io.weft.chaos.workload;

import io.weft.chaos.nemesis.Pause;
import io.weft.node.api.ApiException;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs separate clients for each host, so that an unresponsive host blocks no others. */
public final class Load implements AutoCloseable {
  private static final int CLIENTS_A_HOST = 2;

  /** The backoff after a refusal. */
  private static final int REFUSED_MILLIS = 150;

  private static final long READ_PAUSE_MILLIS = 250;

  private final Acknowledged acknowledged = new Acknowledged();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<@Nullable RuntimeException> broken = new AtomicReference<>();
  private final CountDownLatch over = new CountDownLatch(1);

  private Load() {}

  /**
   * Starts the clients.
   *
   * @param perSecond the total request rate if responses are immediate
   * @param seed the source of the clients' random choices
   */
  public static Load begin(
      Workload.Round round,
      List<String> hosts,
      HistoryRecorder recorder,
      String prefix,
      double perSecond,
      SplittableRandom seed) {
    Load load = new Load();
    int clients = CLIENTS_A_HOST * hosts.size();
    long pauseMillis = Math.max(1, Math.round(1_000 * clients / perSecond));
    for (int i = 0; i < clients; i++) {
      String host = hosts.get(i % hosts.size());
      Client client = new Client(recorder, load.acknowledged, prefix + "-" + (i + 1));
      SplittableRandom random = seed.split();
      load.start(
          "client-" + i,
          random,
          pauseMillis,
          () -> {
            if (round.ask(client, host, random) == OperationType.FAIL) {
              Pause.millis(REFUSED_MILLIS);
            }
          });
    }
    // On an isolated host the other clients are stuck in writes, and would miss its stale reads.
    for (String host : hosts) {
      Client reader = new Client(recorder, load.acknowledged, prefix + "-reader-" + host);
      SplittableRandom random = seed.split();
      load.start(
          "reader-" + host,
          random,
          Math.max(READ_PAUSE_MILLIS, pauseMillis),
          () -> round.observe(reader, host, random));
    }
    return load;
  }

  private void start(String name, RandomGenerator random, long pauseMillis, Runnable call) {
    threads.add(
        Thread.ofPlatform().name(name).daemon().start(() -> work(random, pauseMillis, call)));
  }

  private void work(RandomGenerator random, long pauseMillis, Runnable call) {
    try {
      while (!over.await(random.nextLong(2 * pauseMillis + 1), TimeUnit.MILLISECONDS)) {
        call.run();
      }
    } catch (ApiException | InterruptedException e) {
      over.countDown(); // interrupted
    } catch (RuntimeException e) {
      broken.compareAndSet(null, e);
    }
  }

  /** When writes were acknowledged. */
  public Acknowledged acknowledged() {
    return acknowledged;
  }

  /** Stops the clients and waits for outstanding requests. */
  @Override
  public void close() {
    over.countDown();
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
    RuntimeException thrown = broken.get();
    if (thrown != null) {
      throw thrown;
    }
  }
}
