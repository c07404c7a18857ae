package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script may use real threads. An entry point waits in no virtual time. */
class RealThreadsTest {
  @TempDir Path reports;
  @AutoClose final ExecutorService pool = Executors.newSingleThreadExecutor();

  private Simulation<MemberCluster> simulation() {
    return Simulation.members(2).seeds(2).reports(reports);
  }

  private void deploys(MemberCluster.Application<?> service) {
    simulation()
        .run(cluster -> {
          cluster.deploy(service);
          assertThat(cluster.elapsed()).isZero();
        });
  }

  @Test
  void aScriptMayUseThreadsPoolsAndParallelStreams() {
    simulation()
        .run(cluster -> {
          cluster.deploy(host -> host.membership().start());
          CountDownLatch early = new CountDownLatch(1);
          var _ = CompletableFuture.runAsync(early::countDown);
          early.await();
          for (var builder : List.of(Thread.ofPlatform(), Thread.ofVirtual())) {
            var task = new FutureTask<>(() -> 1);
            builder.start(task).join();
            assertThat(task.get()).isOne();
          }
          assertThat(pool.submit(() -> 2).get()).isEqualTo(2);
          assertThat(IntStream.range(0, 1000).parallel().sum()).isEqualTo(499_500);
          var slow = new CompletableFuture<Integer>();
          var _ =
              pool.submit(() -> {
                Thread.sleep(30);
                return slow.complete(3);
              });
          assertThat(slow.join()).isEqualTo(3);
          assertThat(CompletableFuture.supplyAsync(() -> 4).join()).isEqualTo(4);
          assertThat(cluster.elapsed()).isZero();
          new CompletableFuture<>().completeOnTimeout(5, 5000, MILLISECONDS).join();
          assertThat(cluster.elapsed()).isEqualTo(ofSeconds(5));
        });
  }

  @Test
  void shortSleepsInTheScriptAdvanceTimeOnceTheyAddUp() {
    simulation()
        .run(cluster -> {
          Thread.sleep(20);
          assertThat(cluster.elapsed()).isZero();
          for (int i = 0; i < 9; i++) {
            Thread.sleep(20);
          }
          assertThat(cluster.elapsed()).isEqualTo(ofMillis(200));
        });
  }

  @Test
  void anEntryPointMayWaitForASharedPool() {
    deploys(_ -> assertThat(pool.submit(() -> 42).get()).isEqualTo(42));
    deploys(_ -> CompletableFuture.supplyAsync(() -> 42, pool).join());
    deploys(_ -> assertThat(IntStream.range(0, 1000).parallel().sum()).isEqualTo(499_500));
  }

  @Test
  void anEntryPointMayWaitIfThatNeedsNoVirtualTime() {
    try (var scheduled = Executors.newSingleThreadScheduledExecutor()) {
      deploys(_ -> assertThat(scheduled.submit(() -> 1).get()).isOne());
    }
    deploys(_ -> assertThat(CompletableFuture.supplyAsync(() -> 1).join()).isOne());
    deploys(_ -> assertThat(ForkJoinPool.commonPool().submit(() -> 1).get()).isOne());
    deploys(_ -> assertThat(new CountDownLatch(1).await(1, MILLISECONDS)).isFalse());
    deploys(host -> {
      Thread.sleep(1);
      return host;
    });
  }

  @Test
  void aSpinOnTheClockEnds() {
    simulation()
        .run(cluster ->
            cluster.deploy(
                host -> {
                  long end = System.nanoTime() + 1_000_000;
                  while (System.nanoTime() < end) {
                    Thread.onSpinWait();
                  }
                  return assertThat(cluster.elapsed()).isZero();
                },
                1));
  }

  @Test
  void aDirectCallThatMixesRealAndVirtualClocksFails() {
    record Lease(long endNanos) {
      boolean held() {
        return System.nanoTime() < endNanos;
      }
    }
    Simulation.Script<MemberCluster> script =
        cluster -> cluster.deploy(_ -> new Lease(System.nanoTime())).on(1).held();
    assertThatThrownBy(() -> simulation().run(script))
        .hasMessageContainingAll("real clock", " at RealThreadsTest.java:");
    simulation().allow(getClass().getName()).run(script);
  }
}
