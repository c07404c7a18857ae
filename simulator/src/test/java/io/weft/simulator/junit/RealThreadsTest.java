package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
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

/** A script may use real threads. A service that does gets a warning, or fails a strict test. */
class RealThreadsTest {
  @TempDir Path reports;
  @AutoClose final ExecutorService pool = Executors.newSingleThreadExecutor();

  private Simulation<MemberCluster> simulation() {
    return Simulation.members(2).seeds(2).reports(reports);
  }

  private static List<String> warnings(Runnable test) {
    PrintStream original = System.err;
    var captured = new ByteArrayOutputStream();
    System.setErr(new PrintStream(captured, true, StandardCharsets.UTF_8));
    try {
      test.run();
    } finally {
      System.setErr(original);
    }
    return captured
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.contains("RealThreadsTest"))
        .toList();
  }

  private void warns(String reason, Simulation.Script<MemberCluster> script) {
    assertThat(warnings(() -> simulation().run(script)))
        .singleElement()
        .asString()
        .containsPattern("WARNING.* at RealThreadsTest.java:\\d+: .*" + reason);
    assertThatThrownBy(() -> simulation().strict().seed(5).run(script))
        .hasMessageContainingAll("Seed 5", " at RealThreadsTest.java:", reason);
  }

  private void serviceWarns(String reason, MemberCluster.Application<?> service) {
    warns(reason, cluster -> cluster.deploy(service));
  }

  @Test
  void aScriptMayUseThreadsPoolsAndParallelStreams() {
    simulation()
        .strict()
        .run(
            cluster -> {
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
                  pool.submit(
                      () -> {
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
        .strict()
        .run(
            cluster -> {
              Thread.sleep(20);
              assertThat(cluster.elapsed()).isZero();
              for (int i = 0; i < 9; i++) {
                Thread.sleep(20);
              }
              assertThat(cluster.elapsed()).isEqualTo(ofMillis(200));
            });
  }

  @Test
  void aServiceThatUsesARealPoolIsWarned() throws Exception {
    pool.submit(() -> {}).get(); // a thread that every run creates is an error
    serviceWarns("thread pool", _ -> assertThat(pool.submit(() -> 42).get()).isEqualTo(42));
    serviceWarns("thread pool", _ -> CompletableFuture.supplyAsync(() -> 42, pool).join());
    serviceWarns(
        "parallel stream", _ -> assertThat(IntStream.range(0, 1000).parallel().sum()).isPositive());
  }

  @Test
  void aTaskThatWaitsWithoutNeedingVirtualTimeIsWarned() {
    try (var scheduled = Executors.newSingleThreadScheduledExecutor()) {
      serviceWarns("blocks", _ -> assertThat(scheduled.submit(() -> 1).get()).isOne());
    }
    serviceWarns("blocks", _ -> assertThat(CompletableFuture.supplyAsync(() -> 1).join()).isOne());
    serviceWarns(
        "blocks", _ -> assertThat(ForkJoinPool.commonPool().submit(() -> 1).get()).isOne());
    serviceWarns("blocks", _ -> assertThat(new CountDownLatch(1).await(1, MILLISECONDS)).isFalse());
    serviceWarns(
        "blocks",
        host -> {
          Thread.sleep(1);
          return host;
        });
  }

  @Test
  void aTaskThatSpinsOnTheClockIsWarned() {
    warns(
        "polls the clock",
        cluster ->
            cluster.deploy(
                host -> {
                  long end = System.nanoTime() + 1_000_000;
                  while (System.nanoTime() < end) {
                    Thread.onSpinWait();
                  }
                  return host;
                },
                1));
  }

  @Test
  void aDirectCallThatMixesRealAndVirtualClocksIsWarned() {
    record Lease(long endNanos) {
      boolean held() {
        return System.nanoTime() < endNanos;
      }
    }
    warns("real clock", cluster -> cluster.deploy(_ -> new Lease(System.nanoTime())).on(1).held());
  }
}
