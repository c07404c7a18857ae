package io.weft.simulator.junit;

import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JDK's timers, threads and waits run in virtual time, or fail with the caller's line. */
@SuppressWarnings("FutureReturnValueIgnored")
class RealTimeTest {
  @TempDir Path reports;

  private void run(Simulation.Script<MemberCluster> script) {
    Simulation.members(2).reports(reports).run(script);
  }

  private void rejects(String reason, Simulation.Script<Host> entryPoint) {
    MemberCluster.Application<Host> application =
        host -> {
          entryPoint.run(host);
          return host;
        };
    assertThatThrownBy(() -> run(cluster -> cluster.deploy(application, 1)))
        .hasMessageContainingAll(reason, " at RealTimeTest.java:");
  }

  @Test
  void timersOfOwnFuturesUseVirtualTimeAndEndWithTheirHost() {
    Executor delayed = CompletableFuture.delayedExecutor(30, SECONDS);
    run(cluster -> {
      List<String> fired = new ArrayList<>();
      cluster.deploy(host -> {
        long start = host.clock().millis();
        Runnable note = () -> fired.add(host.name() + " " + (host.clock().millis() - start));
        CompletableFuture.runAsync(() -> {}).thenRunAsync(note);
        new CompletableFuture<>().orTimeout(10, SECONDS).whenComplete((_, _) -> note.run());
        new CompletableFuture<>().completeOnTimeout(null, 20, SECONDS).thenRun(note);
        return CompletableFuture.runAsync(note, delayed);
      });
      cluster.advance(ofSeconds(15));
      cluster.crash(2);
      cluster.advance(ofSeconds(60));
      assertThat(fired)
          .containsExactlyInAnyOrder(
              "h1 0", "h2 0", "h1 10000", "h2 10000", "h1 20000", "h1 30000");
    });
  }

  @Test
  void waitsInTheScriptAdvanceTime() {
    run(cluster -> {
      var clock = cluster.deploy(Host::clock).on(1);
      long start = clock.millis();
      var future = new CompletableFuture<>().completeOnTimeout("late", 500, SECONDS);
      Thread.sleep(100_000);
      assertThatThrownBy(() -> future.get(200, SECONDS)).isInstanceOf(TimeoutException.class);
      assertThat(clock.millis() - start).isEqualTo(300_000);
      CompletableFuture.allOf(future).join();
      assertThat(clock.millis() - start).isEqualTo(500_000);
    });
    assertThatThrownBy(() -> run(_ -> new CompletableFuture<>().join()))
        .hasMessageContainingAll("virtual hour", "RealTimeTest.java:");
  }

  @Test
  @SuppressWarnings({"WaitNotInLoop", "LockNotBeforeTry"})
  @Tag("ci")
  void blockedEntryPointsFail() {
    rejects("block", _ -> CompletableFuture.allOf(new CompletableFuture<>()).join());
    rejects("block", _ -> new CompletableFuture<>().get(1, DAYS));
    rejects("block", _ -> Thread.sleep(60_000));
    rejects("block", _ -> new CountDownLatch(1).await());
    rejects("block", _ -> new Semaphore(0).acquireUninterruptibly());
    rejects("block", _ -> new LinkedBlockingQueue<>().take());
    rejects("block", _ -> new FutureTask<>(() -> 1).get());
    rejects(
        "block",
        host -> {
          synchronized (host) {
            host.wait();
          }
        });
    rejects(
        "block",
        _ -> {
          var lock = new ReentrantReadWriteLock();
          lock.readLock().lock();
          lock.writeLock().lock();
        });
    rejects(
        "polls",
        _ -> {
          var reply = new CompletableFuture<>();
          while (!reply.isDone()) {
            // busy wait
          }
        });
  }

  @Test
  void aTimerFromOutsideTheRunFails() {
    Timer timer = new Timer();
    try {
      rejects(
          "real time",
          _ ->
              timer.schedule(
                  new TimerTask() {
                    @Override
                    public void run() {}
                  },
                  1));
    } finally {
      timer.cancel();
    }
  }

  @Test
  void anOwnFutureCannotHideAFailedAssertion() {
    rejects("h1", host -> CompletableFuture.runAsync(() -> assertThat(host.name()).isEmpty()));
  }

  @Test
  void parallelSimulationsMayWaitForASharedLock() throws Exception {
    ReentrantLock shared = new ReentrantLock();
    List<FutureTask<?>> tests = new ArrayList<>();
    shared.lock();
    try {
      for (var builder : List.of(Thread.ofPlatform(), Thread.ofVirtual(), Thread.ofVirtual())) {
        var test =
            new FutureTask<>(
                () ->
                    run(cluster ->
                        cluster
                            .deploy(_ -> {
                              shared.lock();
                              try {
                                return new CompletableFuture<>().completeOnTimeout(1, 900, SECONDS);
                              } finally {
                                shared.unlock();
                              }
                            })
                            .on(1)
                            .join()),
                0);
        tests.add(test);
        Thread thread = builder.start(test);
        while (!test.isDone()
            && !(shared.hasQueuedThread(thread) && thread.getState() == Thread.State.WAITING)) {
          Thread.sleep(10);
        }
      }
      // This thread keeps real timers while the simulations stand still.
      assertThat(new CompletableFuture<>().completeOnTimeout(7, 0, SECONDS).join()).isEqualTo(7);
    } finally {
      shared.unlock();
    }
    for (FutureTask<?> test : tests) {
      test.get();
    }
  }
}
