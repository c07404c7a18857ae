package io.weft.simulator.junit;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;
import dev.failsafe.Timeout;
import dev.failsafe.function.CheckedRunnable;
import io.weft.gossip.QueryFilter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import javax.crypto.KeyGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Code that knows nothing of the simulator gets a host's clocks, seed and scheduler. */
@SuppressWarnings({"FutureReturnValueIgnored", "JavaUtilDate"})
class OrdinaryCodeTest {
  private static final Random SHARED = new Random();

  @TempDir Path reports;

  private interface Service {
    void start(Consumer<Object> see) throws Exception;
  }

  private Simulation<MemberCluster> simulation() {
    return Simulation.members(2).reports(reports);
  }

  /** What a service saw in two minutes, each with its time in ms. */
  private List<String> observe(Service service) {
    List<String> seen = new ArrayList<>();
    simulation()
        .run(cluster -> {
          seen.clear();
          cluster.deploy(
              host -> {
                service.start(value -> seen.add(cluster.elapsed().toMillis() + " " + value));
                return host;
              },
              1);
          cluster.advance(ofMinutes(2));
        });
    return seen;
  }

  private static <T> T on(Host host, Callable<T> task) throws Exception {
    return host.scheduler().submit(task).get();
  }

  private static List<Long> wallClocks() {
    return List.of(
        System.currentTimeMillis(),
        Instant.now().toEpochMilli(),
        Clock.systemUTC().millis(),
        LocalDateTime.now(ZoneOffset.UTC).toInstant(ZoneOffset.UTC).toEpochMilli(),
        new Date().getTime(),
        Calendar.getInstance().getTimeInMillis());
  }

  @Test
  void eachHostReadsItsOwnClocks() {
    simulation()
        .run(cluster -> {
          var hosts = cluster.deploy(host -> host);
          LongSupplier reference = System::nanoTime;
          long start = on(hosts.on(2), System::nanoTime);
          cluster.jumpClock(2, ofHours(1));
          cluster.driftClock(2, 2);
          cluster.advance(ofSeconds(10));
          for (Host host : hosts.running()) {
            on(host, () -> assertThat(wallClocks()).containsOnly(host.clock().millis()));
          }
          assertThat(on(hosts.on(2), reference::getAsLong) - start)
              .isBetween(SECONDS.toNanos(20), SECONDS.toNanos(21));
        });
  }

  @Test
  void theScriptAndOtherThreadsStayReal() {
    long before = System.currentTimeMillis();
    List<Long> read = new ArrayList<>();
    List<UUID> ids = new ArrayList<>();
    try (var pool = Executors.newSingleThreadExecutor()) {
      Simulation.members(1)
          .reports(reports)
          .run(cluster -> {
            read.addAll(wallClocks());
            read.addAll(pool.submit(OrdinaryCodeTest::wallClocks).get());
            ids.add(UUID.randomUUID());
          });
    }
    long after = System.currentTimeMillis();
    assertThat(read).isNotEmpty().allMatch(millis -> before <= millis && millis <= after);
    assertThat(ids).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void aLeaseOnNanoTimeExpires() {
    assertThat(
            observe(see -> {
              long end = System.nanoTime() + SECONDS.toNanos(10);
              for (int delay : new int[] {9, 11}) {
                CompletableFuture.delayedExecutor(delay, SECONDS)
                    .execute(() -> see.accept(System.nanoTime() - end < 0));
              }
            }))
        .containsExactly("9000 true", "11000 false");
  }

  private static List<Object> randomValues() {
    List<Integer> shuffled = new ArrayList<>(IntStream.range(0, 30).boxed().toList());
    Collections.shuffle(shuffled);
    byte[] bytes = new byte[9];
    ThreadLocalRandom.current().nextBytes(bytes);
    return List.of(
        new Random().nextLong(),
        SHARED.nextLong(),
        SHARED.nextGaussian(),
        ThreadLocalRandom.current().nextLong(),
        HexFormat.of().formatHex(bytes),
        UUID.randomUUID(),
        Math.random(),
        new SplittableRandom().nextLong(),
        RandomGenerator.getDefault().nextLong(),
        new SecureRandom().nextLong(),
        new BigInteger(new SecureRandom().generateSeed(8)),
        shuffled);
  }

  private List<Object> randomValues(long seed) {
    List<Object> values = new ArrayList<>();
    simulation()
        .seed(seed)
        .run(cluster -> {
          values.clear();
          cluster.deploy(host -> Files.createFile(host.disk().resolve("" + UUID.randomUUID())));
          cluster.deploy(host -> {
            values.addAll(randomValues());
            values.addAll(randomValues());
            return host;
          });
          cluster.restart(1);
        });
    return values;
  }

  @Test
  void randomNumbersFollowTheSeedAndDifferBetweenHostsAndStarts() {
    List<Object> values = randomValues(1);
    assertThat(values).isEqualTo(randomValues(1)).doesNotHaveDuplicates();
    assertThat(values).doesNotContainAnyElementsOf(randomValues(2));
  }

  private static List<Long> seededValues() throws Exception {
    Random reseeded = new Random();
    reseeded.setSeed(8);
    SecureRandom derived = SecureRandom.getInstance("SHA1PRNG");
    derived.setSeed(9);
    return List.of(new Random(7).nextLong(), reseeded.nextLong(), derived.nextLong());
  }

  @Test
  void explicitSeedsAreKeptAndKeysStayUnpredictable() throws Exception {
    assertThat(observe(see -> see.accept(seededValues()))).containsExactly("0 " + seededValues());
    Service key =
        see ->
            see.accept(
                HexFormat.of()
                    .formatHex(KeyGenerator.getInstance("AES").generateKey().getEncoded()));
    assertThat(observe(key)).isNotEqualTo(observe(key));
  }

  @Test
  void caffeineExpiresAndEvicts() {
    assertThat(
            observe(see -> {
              var leases =
                  Caffeine.newBuilder()
                      .expireAfterWrite(ofSeconds(10))
                      .scheduler(Scheduler.systemScheduler())
                      .removalListener((_, _, cause) -> see.accept(cause))
                      .build();
              leases.put("lease", "held");
              var small = Caffeine.newBuilder().maximumSize(10).build();
              IntStream.range(0, 100).forEach(i -> small.put(i, i));
              CompletableFuture.delayedExecutor(9, SECONDS)
                  .execute(
                      () -> see.accept(leases.getIfPresent("lease") + " " + small.estimatedSize()));
              CompletableFuture.delayedExecutor(30, SECONDS)
                  .execute(() -> see.accept(leases.getIfPresent("lease")));
            }))
        .satisfiesExactly(
            seen -> assertThat(seen).isEqualTo("9000 held 10"),
            seen -> assertThat(seen).matches("1[01]\\d{3} EXPIRED"),
            seen -> assertThat(seen).isEqualTo("30000 null"));
  }

  @Test
  void failsafeRetriesAndTimesOut() {
    assertThat(
            observe(see -> {
              AtomicInteger tries = new AtomicInteger();
              var retry = RetryPolicy.builder().handleResult(false).withDelay(ofSeconds(1));
              Failsafe.with(retry.build())
                  .getAsync(() -> tries.incrementAndGet() == 3)
                  .thenAccept(see);
              Failsafe.with(Timeout.of(ofSeconds(5)))
                  .getStageAsync(() -> new CompletableFuture<>())
                  .whenComplete((_, error) -> see.accept(error.getClass().getSimpleName()));
              Failsafe.with(retry.withMaxAttempts(-1).withMaxDuration(ofSeconds(50)).build())
                  .getAsync(() -> false)
                  .thenAccept(see);
            }))
        .containsExactly("2000 true", "5000 TimeoutExceededException", "50000 false");
  }

  @Test
  void failsafeInterruptsAndRetriesBlockingCode() {
    assertThat(
            observe(see -> {
              var timeout = Timeout.builder(ofSeconds(2)).withInterrupt().build();
              var retry = RetryPolicy.builder().withDelay(ofSeconds(1)).build();
              AtomicInteger tries = new AtomicInteger();
              CheckedRunnable slowTwice =
                  () -> Thread.sleep(tries.incrementAndGet() % 3 == 0 ? 500 : 60_000);
              Thread.startVirtualThread(() -> {
                Failsafe.with(retry, timeout).run(slowTwice);
                see.accept("sync");
                Failsafe.with(retry, timeout).runAsync(slowTwice).join();
                see.accept("async");
              });
            }))
        .containsExactly("6500 sync", "13000 async");
  }

  @Test
  void aBlockingHandlerKeepsItsHostsClocksAndSeed() {
    List<String> replies = new ArrayList<>();
    simulation()
        .run(cluster -> {
          var members =
              cluster.deploy(host -> {
                var member = host.membership().start();
                member.answer(
                    "slow",
                    _ -> {
                      long start = System.nanoTime();
                      var stuck =
                          ForkJoinPool.commonPool().submit(() -> new CompletableFuture<>().join());
                      assertThatThrownBy(() -> stuck.get(3, SECONDS))
                          .isInstanceOf(TimeoutException.class);
                      assertThat((System.nanoTime() - start) / 1_000_000).isEqualTo(3000);
                      assertThat(wallClocks()).containsOnly(host.clock().millis());
                      replies.add(host.name() + randomValues());
                      return new byte[0];
                    });
                return member;
              });
          cluster.jumpClock(2, ofHours(1));
          cluster.advance(ofSeconds(5));
          members.on(1).query("slow", new byte[0], QueryFilter.ALL, ofSeconds(9)).join();
        });
    assertThat(replies).hasSize(4);
    assertThat(replies.subList(0, 2)).doesNotHaveDuplicates().isEqualTo(replies.subList(2, 4));
  }

  @Test
  void aScheduledPoolsTasksOverlapOnlyIfItHasSeveralThreads() {
    for (int threads : new int[] {1, 2}) {
      List<String> seen =
          observe(see -> {
            var pool = Executors.newScheduledThreadPool(threads);
            for (int i = 0; i < 2; i++) {
              pool.submit(() -> {
                Thread.sleep(1000);
                see.accept("done");
                return 0;
              });
            }
          });
      assertThat(seen).containsExactly("1000 done", 2000 / threads + " done");
    }
  }

  @Test
  void tasksInASharedPoolBelongToTheirHost() {
    try (var pool = Executors.newScheduledThreadPool(1);
        var forkJoin = new ForkJoinPool(1)) {
      simulation()
          .run(cluster -> {
            List<String> ran = new ArrayList<>();
            cluster.deploy(host -> {
              Runnable note = () -> ran.add(host.name() + " " + System.nanoTime() / 1e9);
              forkJoin.submit(note);
              forkJoin.schedule(note, 1500, MILLISECONDS);
              pool.schedule(note, 3, SECONDS).cancel(true);
              return pool.scheduleAtFixedRate(note, 1, 1, SECONDS);
            });
            cluster.advance(ofSeconds(1));
            cluster.crash(2);
            cluster.advance(ofSeconds(2));
            assertThat(ran)
                .containsExactlyInAnyOrder(
                    "h1 0.0", "h2 0.0", "h1 1.0", "h2 1.0", "h1 1.5", "h1 2.0", "h1 3.0");
          });
    }
  }

  @Test
  void closingAScheduledPoolRunsItsDueTasksAndEndsItsPeriodicOnes() {
    assertThat(
            observe(see -> {
              try (var pool = Executors.newSingleThreadScheduledExecutor()) {
                pool.execute(() -> see.accept("due"));
                pool.scheduleWithFixedDelay(() -> see.accept("periodic"), 1, 1, SECONDS);
              }
              see.accept("closed");
            }))
        .containsExactly("0 due", "0 closed");
  }
}
