package io.weft.simulator.junit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host's platform threads, thread pools and timers run in virtual time. */
@SuppressWarnings("FutureReturnValueIgnored")
class PlatformThreadsTest {
  @TempDir Path reports;

  private interface Service {
    void run(Consumer<Object> see) throws Exception;
  }

  /** What a task of host 1 saw until the host crashed after a minute, each with its second. */
  private List<String> observe(Service service) {
    List<String> seen = new ArrayList<>();
    Simulation.members(1)
        .reports(reports)
        .run(cluster -> {
          seen.clear();
          Callable<?> task =
              () -> {
                service.run(what -> seen.add(cluster.elapsed().toSeconds() + " " + what));
                return 0;
              };
          var done = cluster.deploy(host -> host.scheduler().submit(task)).on(1);
          cluster.advance(ofMinutes(1));
          done.get();
          cluster.crash(1);
          cluster.advance(ofMinutes(1));
        });
    return seen;
  }

  private static Callable<Integer> nap(Consumer<Object> see) {
    return () -> {
      Thread.sleep(10_000);
      see.accept("woke");
      return 0;
    };
  }

  @Test
  void aThreadKeepsItsIdentityAndReceivesUnparksAndInterrupts() {
    var inherited = new InheritableThreadLocal<String>();
    assertThat(
            observe(see -> {
              inherited.set("inherited");
              Thread thread =
                  new Thread("own") {
                    @Override
                    public void run() {
                      see.accept(currentThread().equals(this) + " " + inherited.get());
                      LockSupport.park();
                      see.accept("unparked " + Thread.currentThread().isVirtual());
                      LockSupport.park();
                      see.accept("interrupted " + isInterrupted());
                    }
                  };
              thread.start();
              thread.join(5_000);
              see.accept(thread.getState() + " " + thread.isAlive());
              LockSupport.unpark(thread);
              Thread.sleep(1_000);
              thread.interrupt();
              thread.join();
              see.accept(thread.getState());
              assertThatThrownBy(thread::start).isInstanceOf(IllegalThreadStateException.class);
            }))
        .containsExactly(
            "0 true inherited",
            "5 WAITING true",
            "5 unparked false",
            "6 interrupted true",
            "6 TERMINATED");
  }

  @Test
  void aPoolKeepsItsBoundsAndItsKeepAlive() {
    assertThat(
            observe(see -> {
              var pool =
                  new ThreadPoolExecutor(
                      1, 2, 15, SECONDS, new ArrayBlockingQueue<>(1), (_, _) -> see.accept("full"));
              for (int i = 0; i < 4; i++) {
                pool.submit(nap(see));
              }
              Thread.sleep(30_000);
              see.accept(pool.getPoolSize());
              pool.submit(nap(see));
              pool.close();
              see.accept(pool.isTerminated());
            }))
        .containsExactly("0 full", "10 woke", "10 woke", "20 woke", "30 1", "40 woke", "40 true");
  }

  @Test
  void aTimerFiresUntilItsHostCrashes() {
    assertThat(
            observe(see -> {
              TimerTask tick =
                  new TimerTask() {
                    @Override
                    public void run() {
                      see.accept("tick");
                    }
                  };
              new Timer().schedule(tick, 25_000, 25_000);
            }))
        .containsExactly("25 tick", "50 tick");
  }

  @Test
  void parallelStreamsAndAThreadPerTaskRun() {
    assertThat(
            observe(see -> {
              see.accept(IntStream.range(0, 1000).parallel().sum());
              try (var pool = Executors.newThreadPerTaskExecutor(Thread::new)) {
                pool.execute(() -> see.accept("ran"));
                pool.submit(nap(see));
              }
              see.accept("closed");
            }))
        .containsExactly("0 499500", "0 ran", "10 woke", "10 closed");
  }

  @Test
  void aPoolThatOutlivesTheRunGetsNoSimulatedThread() throws Exception {
    try (var shared = Executors.newSingleThreadExecutor()) {
      assertThat(observe(see -> shared.invokeAll(List.of(nap(see), nap(see)))))
          .containsExactly("10 woke", "20 woke");
      assertThat(shared.submit(() -> 7).get()).isEqualTo(7);
    }
  }

  @Test
  void anExceptionFailsTheTestUnlessTheThreadHasAHandler() {
    Runnable failing = () -> Integer.parseInt("uncaught");
    assertThatThrownBy(() -> observe(_ -> Executors.newCachedThreadPool().execute(failing)))
        .hasMessageContainingAll("failed at", "uncaught");
    assertThat(
            observe(see ->
                Thread.ofPlatform()
                    .uncaughtExceptionHandler((_, _) -> see.accept("handled"))
                    .start(failing)))
        .containsExactly("0 handled");
  }

  @Test
  void aThreadThatStartsOncePerJvmIsNotNondeterminism() {
    AtomicBoolean started = new AtomicBoolean();
    assertThat(
            observe(see -> {
              if (!started.getAndSet(true)) {
                Thread.ofPlatform().start(() -> {}).join();
              }
              see.accept("ready");
            }))
        .containsExactly("0 ready");
  }

  @Test
  void aFailureListsStuckThreadsButNotIdleOnes() {
    Simulation.Script<MemberCluster> script =
        cluster -> {
          cluster.deploy(_ -> {
            Executors.newFixedThreadPool(1, Thread.ofPlatform().name("idle").factory())
                .execute(() -> {});
            var full = new ArrayBlockingQueue<>(1, false, List.of(1));
            Executors.newFixedThreadPool(1, Thread.ofPlatform().name("stuck").factory())
                .submit(() -> {
                  full.put(2);
                  return full.size();
                });
            return new Timer("idle");
          });
          cluster.await("never", ofSeconds(1), () -> false);
        };
    assertThatThrownBy(() -> Simulation.members(1).reports(reports).run(script))
        .hasMessageContaining("'stuck' on host 1")
        .hasMessageNotContaining("'idle'");
  }

  @Test
  void aPoolThatTheSimulatorStandsInForKeepsItsSize() {
    for (ExecutorService pool :
        List.of(Executors.newFixedThreadPool(2), Executors.newScheduledThreadPool(2))) {
      assertThat(observe(see -> IntStream.range(0, 5).forEach(_ -> pool.submit(nap(see)))))
          .containsExactly("10 woke", "10 woke", "20 woke", "20 woke", "30 woke");
      pool.shutdown();
    }
  }

  /** As a library does that starts a thread when it is first used. */
  private void startOnce(Simulation<MemberCluster> simulation, Runnable body) {
    var started = new AtomicBoolean();
    simulation
        .reports(reports)
        .run(cluster -> {
          cluster.deploy(host -> {
            if (!started.getAndSet(true)) {
              new Thread(body).start();
            }
            return host;
          });
          cluster.advance(ofMinutes(1));
        });
  }

  @Test
  void aThreadOfTheFirstRunAloneMayNeitherFailNorWaitForLaterWork() {
    startOnce(Simulation.members(1), () -> {});
    assertThatThrownBy(
            () -> startOnce(Simulation.members(1), () -> assertThat("first use").isEmpty()))
        .hasStackTraceContaining("first use");
    assertThatThrownBy(() -> startOnce(Simulation.members(1), LockSupport::park))
        .hasMessageContainingAll(
            "first run only", "started at PlatformThreadsTest.java:", "allow(");
    startOnce(Simulation.members(1).allow(getClass().getName()), LockSupport::park);
  }
}
