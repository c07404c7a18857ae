package com.example.races;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.simulator.junit.Fault;
import io.weft.simulator.junit.Simulation;
import io.weft.testing.Tries;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Even seeds preempt threads. This class is outside io.weft, whose code has no switch points. */
@SuppressWarnings("FutureReturnValueIgnored")
class RacesTest {
  @TempDir Path reports;

  private static final class Seat {
    private volatile boolean taken;

    synchronized boolean isTaken() {
      return taken;
    }

    synchronized boolean take() {
      taken = true;
      return true;
    }

    synchronized boolean takeIfFree() {
      return !isTaken() && take();
    }

    boolean takeWithoutLock() {
      boolean free = !taken;
      taken = true;
      return free;
    }
  }

  /** Hosts 2 and 3 ask host 1 for the same seat, ten times over. */
  private void sell(int seedCount, Supplier<BooleanSupplier> seats) {
    Simulation.members(3)
        .seeds(seedCount)
        .reports(reports)
        .run(cluster -> {
          var nodes = cluster.deploy(host -> host.membership().start());
          cluster.advance(ofSeconds(2));
          for (int round = 0; round < 10; round++) {
            BooleanSupplier seat = seats.get();
            int[] sold = {0};
            String name = "book" + round;
            nodes
                .on(1)
                .handle(
                    name,
                    _ -> {
                      if (seat.getAsBoolean()) {
                        sold[0]++;
                      }
                      return completedFuture(new byte[0]);
                    });
            for (int buyer = 2; buyer <= 3; buyer++) {
              nodes.on(buyer).request(nodes.on(1).self().id(), name, new byte[0], ofSeconds(1));
            }
            cluster.advance(ofMillis(100));
            assertThat(sold[0]).as("tickets").isOne();
          }
        });
  }

  private void oversells(Supplier<BooleanSupplier> seats) {
    assertThatThrownBy(() -> sell(40, seats))
        .hasMessageContainingAll("failed at", "tickets", "but was: 2");
  }

  @Test
  void aCheckAndAnActOnAConcurrentMapRace() {
    oversells(() -> {
      Map<String, Long> seats = new ConcurrentHashMap<>();
      return () -> !seats.containsKey("a") && (seats.put("a", 1L) == null || !seats.isEmpty());
    });
  }

  @Test
  void aCheckAndAnActOnAnAtomicRace() {
    oversells(() -> {
      AtomicBoolean taken = new AtomicBoolean();
      return () -> {
        boolean free = !taken.get();
        taken.set(true);
        return free;
      };
    });
  }

  @Test
  void twoSynchronizedCallsAndAVolatileFieldRace() {
    oversells(() -> {
      Seat seat = new Seat();
      return () -> !seat.isTaken() && seat.take();
    });
    oversells(() -> new Seat()::takeWithoutLock);
  }

  @Test
  void oneCriticalSectionDoesNotRace() {
    sell(Tries.of(8), () -> new Seat()::takeIfFree);
  }

  private static void locked(Lock lock, Runnable code) {
    lock.lock();
    try {
      code.run();
    } finally {
      lock.unlock();
    }
  }

  @Test
  void locksTakenInOppositeOrdersDeadlock() {
    assertThatThrownBy(() ->
            Simulation.members(1)
                .seeds(20)
                .reports(reports)
                .run(cluster -> {
                  Lock a = new ReentrantLock();
                  Lock b = new ReentrantLock();
                  var pool = cluster.deploy(_ -> Executors.newFixedThreadPool(2)).on(1);
                  for (int i = 0; i < 10; i++) {
                    pool.execute(() -> locked(a, () -> locked(b, () -> {})));
                    pool.execute(() -> locked(b, () -> locked(a, () -> {})));
                    cluster.advance(ofMillis(10));
                  }
                  cluster.advance(ofSeconds(1));
                }))
        .hasMessageContainingAll("deadlock", "RacesTest.java:");
  }

  private static final class Bank {
    private final Map<String, Integer> accounts = new ConcurrentHashMap<>(Map.of("a", 0, "b", 0));

    synchronized void transfer() {
      accounts.merge("a", -1, Integer::sum);
      accounts.merge("b", 1, Integer::sum);
    }

    synchronized int total() {
      return accounts.get("a") + accounts.get("b");
    }
  }

  @Test
  void checksAndFaultsNeverCatchAThreadInsideACriticalSection() {
    Simulation.members(3)
        .seeds(Tries.of(4))
        .reports(reports)
        .run(cluster -> {
          Bank external = new Bank();
          cluster.deploy(host -> {
            external.transfer();
            return host.scheduler().scheduleAtFixedRate(external::transfer, 0, 50, MILLISECONDS);
          });
          cluster.always("money is conserved", () -> external.total() == 0);
          cluster.randomFaults(ofSeconds(10), Fault.CRASH, Fault.PAUSE);
          for (int i = 0; i < 200; i++) {
            cluster.advance(ofMillis(51));
            assertThat(external.total()).isZero();
          }
        });
  }

  private static class Flag {
    volatile boolean set;
  }

  private static final class InheritedFlag extends Flag {
    boolean claim() {
      boolean free = !set;
      set = true;
      return free;
    }
  }

  @Test
  void aCheckAndAnActOnAnInheritedVolatileRace() {
    oversells(() -> new InheritedFlag()::claim);
  }

  @Test
  void theScriptsTimersNeverCatchAThreadInsideACriticalSection() {
    Simulation.members(1)
        .seeds(Tries.of(4))
        .reports(reports)
        .run(cluster -> {
          Bank bank = new Bank();
          cluster.deploy(
              host -> host.scheduler().scheduleAtFixedRate(bank::transfer, 0, 1, MILLISECONDS));
          List<Integer> totals = new ArrayList<>();
          for (int i = 0; i < 100; i++) {
            new CompletableFuture<>()
                .orTimeout(i * 1_000L + 20, MICROSECONDS)
                .whenComplete((_, _) -> totals.add(bank.total()));
          }
          cluster.advance(ofMillis(200));
          assertThat(totals).hasSize(100).containsOnly(0);
        });
  }

  @Test
  void aSingleThreadThatHostsShareRunsOneTaskAtATime() {
    Simulation.members(3)
        .seeds(Tries.of(4))
        .reports(reports)
        .run(cluster -> {
          var database = Executors.newSingleThreadExecutor();
          var inside = new AtomicInteger();
          List<Integer> seen = new ArrayList<>();
          Runnable query =
              () -> {
                seen.add(inside.incrementAndGet());
                inside.decrementAndGet();
              };
          cluster.deploy(host ->
              host.scheduler()
                  .scheduleAtFixedRate(() -> database.execute(query), 0, 10, MILLISECONDS));
          cluster.advance(ofSeconds(1));
          database.shutdown();
          assertThat(seen).containsOnly(1);
        });
  }
}
