package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.gossip.QueryFilter;
import io.weft.gossip.embed.Membership;
import io.weft.simulator.fleet.RunResult;
import io.weft.testing.Tries;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handlers and a host's own virtual threads block in virtual time, one thread at a time. */
@SuppressWarnings({"FutureReturnValueIgnored", "WaitNotInLoop", "LockNotBeforeTry"})
class BlockingCodeTest {
  private static final byte[] EMPTY = {};

  @TempDir Path reports;

  private interface Code {
    void run() throws Exception;
  }

  private List<RunResult> run(int seeds, Simulation.Script<MemberCluster> script) {
    return Simulation.members(2).seeds(seeds).reports(reports).run(script);
  }

  private static Runnable unchecked(Code code) {
    return () -> {
      try {
        code.run();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    };
  }

  private static Thread fork(Code code) {
    return Thread.startVirtualThread(unchecked(code));
  }

  /** Starts a thread on host 1 for each piece of code. */
  private static void forkAll(MemberCluster cluster, Code... codes) {
    cluster.deploy(_ -> List.of(codes).stream().map(BlockingCodeTest::fork).toList(), 1);
  }

  private static void locked(Lock lock, Code code) throws Exception {
    lock.lock();
    try {
      code.run();
    } finally {
      lock.unlock();
    }
  }

  private static void synced(Object monitor, Code code) throws Exception {
    synchronized (monitor) {
      code.run();
    }
  }

  @Test
  void handlersAndListenersWaitForOtherMembers() {
    run(
        Tries.of(3),
        cluster -> {
          List<Integer> received = new ArrayList<>();
          var nodes =
              cluster.deploy(host -> {
                Membership m = host.membership().start();
                m.handle("copy", r -> completedFuture(new byte[] {(byte) host.number()}));
                m.handle(
                    "put",
                    r -> completedFuture(m.request(r.from(), "copy", EMPTY, ofSeconds(1)).join()));
                m.answer("get", q -> m.request(q.from(), "put", EMPTY, ofSeconds(1)).join());
                m.listen(e ->
                    received.add(
                        (int) m.request(m.self().id(), "put", EMPTY, ofSeconds(1)).join()[0]));
                return m;
              });
          cluster.advance(ofSeconds(10));
          assertThat(received).contains(1, 2);
          var other = nodes.on(2).self().id();
          assertThat(nodes.on(1).request(other, "put", EMPTY, ofSeconds(2)).join())
              .containsExactly(1);
          var result = nodes.on(1).query("get", EMPTY, QueryFilter.ALL, ofSeconds(2)).join();
          assertThat(result.responses())
              .extracting(response -> (int) response.answer()[0])
              .containsExactlyInAnyOrder(1, 2);
        });
  }

  @Test
  void leavingOnAThreadWaitsForABlockedHandler() {
    run(
        Tries.of(3),
        cluster -> {
          List<String> log = new ArrayList<>();
          var nodes =
              cluster.deploy(host -> {
                Membership m = host.membership().start();
                m.handle(
                    "slow",
                    _ -> {
                      fork(() -> {
                        m.leave();
                        log.add("left");
                      });
                      unchecked(() -> Thread.sleep(2_000)).run();
                      log.add("handled");
                      return completedFuture(EMPTY);
                    });
                return m;
              });
          cluster.advance(ofSeconds(3));
          nodes.on(1).request(nodes.on(2).self().id(), "slow", EMPTY, ofSeconds(5)).join();
          cluster.await("host 2 has left", ofSeconds(9), () -> log.size() == 2);
          assertThat(log).containsExactly("handled", "left");
        });
  }

  @Test
  void everyKindOfTimedWaitTakesVirtualTime() {
    run(
        1,
        cluster -> {
          Lock held = new ReentrantLock();
          Lock lock = new ReentrantLock();
          List<Long> waited = new ArrayList<>();
          List<Code> waits =
              List.of(
                  () -> Thread.sleep(3_600_000),
                  () -> LockSupport.parkNanos(HOURS.toNanos(1)),
                  () -> LockSupport.parkUntil(System.currentTimeMillis() + 3_600_000),
                  () -> {
                    Date deadline = Date.from(Instant.now().plusSeconds(3_600));
                    locked(
                        lock, () -> assertThat(lock.newCondition().awaitUntil(deadline)).isFalse());
                  },
                  () -> new CompletableFuture<>().get(1, HOURS),
                  () -> new CompletableFuture<>().completeOnTimeout(1, 1, HOURS).join(),
                  () -> new FutureTask<>(() -> 1).get(1, HOURS),
                  () -> assertThat(new CountDownLatch(1).await(1, HOURS)).isFalse(),
                  () -> assertThat(new Semaphore(0).tryAcquire(1, HOURS)).isFalse(),
                  () -> assertThat(new LinkedBlockingQueue<>().poll(1, HOURS)).isNull(),
                  () -> assertThat(new SynchronousQueue<>().poll(1, HOURS)).isNull(),
                  () -> new CyclicBarrier(2).await(1, HOURS),
                  () -> new Phaser(1).awaitAdvanceInterruptibly(0, 1, HOURS),
                  () ->
                      locked(lock, () -> assertThat(lock.newCondition().await(1, HOURS)).isFalse()),
                  () -> synced(lock, () -> lock.wait(3_600_000)),
                  () -> fork(() -> Thread.sleep(7_200_000)).join(3_600_000),
                  () -> {
                    fork(held::lock).join();
                    assertThat(held.tryLock(1, HOURS)).isFalse();
                  });
          cluster.deploy(
              host -> {
                long start = host.clock().millis();
                for (Code wait : waits) {
                  fork(() -> {
                    try {
                      wait.run();
                      waited.add(host.clock().millis() - start);
                    } catch (TimeoutException e) {
                      waited.add(host.clock().millis() - start);
                    }
                  });
                }
                return host;
              },
              1);
          cluster.advance(ofMinutes(61));
          assertThat(waited).hasSameSizeAs(waits).containsOnly(3_600_000L);
        });
  }

  private interface PoolUser {
    void run(ScheduledThreadPoolExecutor pool, Consumer<Object> note) throws Exception;
  }

  /** Expects each note with its time in seconds, from a pool of one thread and one of two. */
  private void usesPool(PoolUser user, String... expected) {
    for (int threads : List.of(1, 2)) {
      run(
          1,
          cluster -> {
            List<String> notes = new ArrayList<>();
            Consumer<Object> note = what -> notes.add(what + " " + cluster.elapsed().toSeconds());
            forkAll(cluster, () -> user.run(new ScheduledThreadPoolExecutor(threads), note));
            cluster.advance(ofMillis(10_500));
            assertThat(notes).containsExactly(expected);
          });
    }
  }

  private static Runnable slow(Consumer<Object> note) {
    return unchecked(() -> {
      try {
        Thread.sleep(3_000);
      } catch (InterruptedException e) {
        note.accept("interrupted");
        throw e;
      }
      note.accept("done");
    });
  }

  @Test
  void aFixedRateIncludesTheTimeThatATaskBlocks() {
    usesPool(
        (pool, note) -> pool.scheduleAtFixedRate(slow(note), 0, 5, SECONDS), "done 3", "done 8");
    usesPool(
        (pool, note) -> pool.scheduleAtFixedRate(slow(note), 0, 1, SECONDS),
        "done 3",
        "done 6",
        "done 9");
    usesPool(
        (pool, note) -> pool.scheduleWithFixedDelay(slow(note), 0, 1, SECONDS), "done 3", "done 7");
  }

  @Test
  void cancellationAndShutdownNowInterruptAPoolsTask() {
    usesPool(
        (pool, note) -> {
          var first = pool.submit(slow(note));
          Thread.sleep(1_000);
          first.cancel(true);
          pool.scheduleWithFixedDelay(slow(note), 0, 1, SECONDS);
          Thread.sleep(5_000);
          pool.shutdownNow();
        },
        "interrupted 1",
        "done 4",
        "interrupted 6");
  }

  @Test
  void aPoolTerminatesOnlyAfterItsTasks() {
    usesPool(
        (pool, note) -> {
          pool.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
          pool.schedule(() -> note.accept("late"), 5, SECONDS);
          pool.execute(slow(note));
          Thread.sleep(1_000);
          pool.shutdown();
          note.accept(pool.awaitTermination(1, SECONDS));
          pool.close();
          note.accept(pool.isTerminated());
        },
        "false 2",
        "done 3",
        "true 3");
  }

  @Test
  void theSeedChoosesTheOrderOfThreads() {
    List<String> orders = new ArrayList<>();
    Simulation.Script<MemberCluster> script =
        cluster -> {
          StringBuilder order = new StringBuilder();
          var queue = new ArrayBlockingQueue<Character>(1);
          Object monitor = new Object();
          List<Code> codes = new ArrayList<>();
          for (char name : "abc".toCharArray()) {
            codes.add(() -> synced(monitor, () -> queue.put(name)));
            codes.add(() -> order.append(queue.take()));
          }
          forkAll(cluster, codes.toArray(Code[]::new));
          cluster.advance(ofMillis(1));
          orders.add(order.toString());
        };
    var hashes = run(40, script).stream().map(RunResult::traceHash).toList();
    List<String> first = List.copyOf(orders);
    orders.clear();
    assertThat(run(40, script)).extracting(RunResult::traceHash).isEqualTo(hashes);
    assertThat(orders).isEqualTo(first);
    assertThat(Set.copyOf(first)).containsOnly("abc", "acb", "bac", "bca", "cab", "cba");
  }

  /** The values that a counter ends with after two overlapping increments. */
  private Set<Integer> counts(boolean synchronize) {
    Set<Integer> counts = new TreeSet<>();
    run(
        20,
        cluster -> {
          int[] count = {0};
          var nodes =
              cluster.deploy(host -> {
                Membership m = host.membership().start();
                Code increment =
                    () -> {
                      int read = count[0];
                      Thread.sleep(1);
                      count[0] = read + 1;
                    };
                m.handle(
                    "add",
                    _ -> {
                      unchecked(() -> synced(synchronize ? count : new Object(), increment)).run();
                      return completedFuture(EMPTY);
                    });
                return m;
              });
          cluster.advance(ofSeconds(3));
          nodes.on(1).request(nodes.on(2).self().id(), "add", EMPTY, ofSeconds(1));
          cluster.advance(ofMillis(cluster.random().nextInt(9)));
          nodes.on(1).request(nodes.on(2).self().id(), "add", EMPTY, ofSeconds(1));
          cluster.advance(ofSeconds(2));
          counts.add(count[0]);
        });
    return counts;
  }

  @Test
  void handlersInterleaveWhereTheyBlock() {
    assertThat(counts(false)).containsExactly(1, 2);
    assertThat(counts(true)).containsExactly(2);
  }

  @Test
  void monitorsAndInterruptsWakeThreads() {
    run(
        Tries.of(10),
        cluster -> {
          List<String> log = new ArrayList<>();
          Code waiter =
              () -> {
                synced(log, log::wait);
                log.add("notified");
              };
          forkAll(
              cluster,
              waiter,
              waiter,
              () -> {
                try (var pool = Executors.newVirtualThreadPerTaskExecutor()) {
                  Object own = new Object();
                  for (Code wait :
                      List.<Code>of(() -> Thread.sleep(9_000), () -> synced(own, own::wait))) {
                    pool.execute(() -> {
                      assertThatThrownBy(wait::run).isInstanceOf(InterruptedException.class);
                      log.add("interrupted");
                    });
                  }
                  Thread.sleep(100);
                  pool.shutdownNow();
                }
                synced(log, log::notify);
              });
          cluster.advance(ofSeconds(1));
          assertThat(log).containsExactly("interrupted", "interrupted", "notified");
          synced(log, log::notifyAll);
          cluster.advance(ofMillis(1));
          assertThat(log).hasSize(4);
        });
  }

  @Test
  void aMonitorIsHandedOverOftenEnoughForTheJitToCompileItsWaits() {
    run(
        1,
        cluster -> {
          int[] turn = {0};
          List<Code> players = new ArrayList<>();
          for (int player : List.of(0, 1, 2)) {
            players.add(() -> {
              synchronized (turn) {
                while (turn[0] < 600) {
                  if (turn[0] % 3 == player) {
                    turn[0]++;
                    turn.notifyAll();
                    Thread.sleep(2);
                  }
                  turn.wait(1);
                }
              }
            });
          }
          forkAll(cluster, players.toArray(Code[]::new));
          cluster.await("all turns are taken", ofSeconds(9), () -> turn[0] == 600);
        });
  }

  @Test
  void aThreadWaitsInRealTimeForAMonitorThatAnotherTestHolds() throws Exception {
    Object shared = new Object();
    var waiter = new CompletableFuture<Thread>();
    var test =
        new FutureTask<>(() ->
            run(
                1,
                cluster -> {
                  List<String> log = new ArrayList<>();
                  forkAll(
                      cluster,
                      () -> {
                        waiter.complete(Thread.currentThread());
                        synced(shared, () -> log.add("entered"));
                      });
                  cluster.advance(ofMillis(1));
                  assertThat(log).hasSize(1);
                }));
    synchronized (shared) {
      Thread.ofPlatform().start(test);
      while (waiter.join().getState() != Thread.State.BLOCKED) {
        Thread.sleep(1);
      }
    }
    test.get();
  }

  @Test
  void anExecutorBelongsToTheHostThatCreatedIt() {
    run(
        1,
        cluster -> {
          var pools =
              cluster.deploy(_ -> {
                // The entry point may wait for the threads that it starts.
                var pool = Executors.newVirtualThreadPerTaskExecutor();
                assertThat(pool.submit(() -> 7).get()).isEqualTo(7);
                return pool;
              });
          List<Integer> woke = new ArrayList<>();
          for (int host : cluster.hosts()) {
            Callable<Boolean> nap =
                () -> {
                  Thread.sleep(60_000);
                  return woke.add(host);
                };
            pools.on(host).submit(nap);
          }
          cluster.advance(ofSeconds(59));
          cluster.crash(1);
          cluster.advance(ofSeconds(2));
          assertThat(woke).containsExactly(2);
          assertThat(pools.on(2).submit(() -> woke.removeFirst()).get()).isEqualTo(2);
        });
  }

  @Test
  void anEntryPointMayWaitForASleepingThread() {
    run(
        1,
        cluster ->
            assertThat(
                    cluster
                        .deploy(_ -> {
                          fork(() -> Thread.sleep(500)).join();
                          Thread polled = fork(() -> Thread.sleep(5));
                          while (polled.isAlive()) {
                            Thread.sleep(1);
                          }
                          return polled;
                        })
                        .running())
                .hasSize(2)
                .noneMatch(Thread::isAlive));
  }

  @Test
  void aPauseHoldsThreadsAndACrashEndsThem() {
    run(
        1,
        cluster -> {
          List<String> log = new ArrayList<>();
          var queue = new LinkedBlockingQueue<String>();
          forkAll(
              cluster,
              () -> {
                try {
                  Thread.sleep(1_000);
                  log.add("slept");
                  log.add(queue.take());
                } finally {
                  log.add("finally");
                }
              });
          cluster.advance(ofMillis(500));
          cluster.pause(1);
          cluster.advance(ofSeconds(5));
          assertThat(log).isEmpty();
          cluster.resume(1);
          cluster.advance(ofMillis(1));
          assertThat(log).containsExactly("slept");
          cluster.crash(1);
          queue.add("after the crash");
          cluster.advance(ofSeconds(5));
          assertThat(log).containsExactly("slept");
        });
  }

  @Test
  void threadsThatNeverEndAreFreedWithTheirRun() throws InterruptedException {
    List<WeakReference<Object>> states = new ArrayList<>();
    run(
        3,
        cluster -> {
          Object state = new Object();
          states.add(new WeakReference<>(state));
          Code forever = () -> synced(state, () -> new CountDownLatch(1).await());
          forkAll(
              cluster,
              () -> synced(state, state::wait),
              () ->
                  new LinkedBlockingQueue<>()
                      .offer(List.of(state, new SynchronousQueue<>().take())),
              () -> synced(BlockingCodeTest.class, () -> Thread.sleep(Long.MAX_VALUE)),
              forever,
              forever);
          cluster.advance(ofSeconds(1));
          if (cluster.random().nextBoolean()) {
            cluster.crash(1);
          }
        });
    for (int i = 0; i < 100 && states.stream().anyMatch(state -> state.get() != null); i++) {
      System.gc();
      Thread.sleep(10);
    }
    assertThat(states).allMatch(state -> state.get() == null);
  }

  @Test
  void aThreadThatUnwindsAfterTheRunMayReadTheClock() {
    List<Throwable> errors = new ArrayList<>();
    Simulation.members(1)
        .reports(reports)
        .run(cluster -> {
          Object monitor = new Object();
          Code timed =
              () -> {
                long start = System.nanoTime();
                try {
                  synced(monitor, monitor::wait);
                } finally {
                  errors.add(catchThrowable(() -> Duration.ofNanos(System.nanoTime() - start)));
                }
              };
          forkAll(cluster, timed);
          cluster.advance(ofSeconds(1));
        });
    assertThat(errors).containsOnlyNulls();
  }

  @Test
  void tasksAndTheScriptWaitForALockThatASleepingThreadHolds() {
    run(
        1,
        cluster -> {
          List<String> log = new ArrayList<>();
          Lock lock = new ReentrantLock();
          var shared = new ReentrantReadWriteLock();
          cluster.deploy(
              host -> {
                fork(() -> synced(log, () -> Thread.sleep(3_000)));
                fork(() -> locked(lock, () -> Thread.sleep(5_000)));
                fork(() -> locked(shared.readLock(), () -> Thread.sleep(7_000)));
                host.scheduler()
                    .schedule(unchecked(() -> synced(log, () -> log.add("a"))), 1, SECONDS);
                return host.scheduler().schedule(() -> log.add("b"), 2, SECONDS);
              },
              1);
          var start = cluster.elapsed();
          cluster.advance(ofMillis(2_500));
          assertThat(log).isEmpty();
          locked(lock, () -> assertThat(cluster.elapsed().minus(start)).isEqualTo(ofSeconds(5)));
          assertThat(log).containsExactly("a", "b");
          locked(
              shared.writeLock(),
              () -> assertThat(cluster.elapsed().minus(start)).isEqualTo(ofSeconds(7)));
        });
  }

  private void fails(Simulation.Script<MemberCluster> script, String... parts) {
    assertThatThrownBy(() -> run(1, script))
        .hasMessageStartingWith("Seed ")
        .hasMessageContainingAll(parts)
        .hasMessageContaining("(BlockingCodeTest.java:")
        .hasMessageNotContaining("not deterministic");
  }

  @Test
  void aDeadlockFailsWithTheStacks() {
    fails(
        cluster -> {
          Lock lock = new ReentrantLock();
          Object monitor = new Object();
          Code nap = () -> Thread.sleep(1);
          forkAll(
              cluster,
              () ->
                  locked(
                      lock,
                      () -> {
                        nap.run();
                        synced(monitor, nap);
                      }),
              () ->
                  synced(
                      monitor,
                      () -> {
                        nap.run();
                        locked(lock, nap);
                      }));
          cluster.advance(ofSeconds(1));
        },
        "deadlock",
        "on host 1",
        "ReentrantLock.lock",
        "BlockingCodeTest.synced");
    fails(
        cluster -> {
          var done = new CountDownLatch(1);
          forkAll(cluster, done::await);
          cluster.await("done", ofSeconds(1), () -> done.getCount() == 0);
        },
        "Blocked threads",
        "CountDownLatch.await");
  }

  @Test
  void aCheckThatNeedsTheLockOfABlockedThreadFailsInsteadOfHanging() {
    for (boolean monitor : List.of(true, false)) {
      fails(
          cluster -> {
            Lock lock = new ReentrantLock();
            Simulation.Script<Code> guarded = monitor ? c -> synced(lock, c) : c -> locked(lock, c);
            forkAll(cluster, () -> guarded.run(() -> Thread.sleep(500)));
            cluster.always(
                "readable",
                () -> {
                  unchecked(() -> guarded.run(() -> {})).run();
                  return true;
                });
            cluster.advance(ofSeconds(1));
          },
          "deadlock",
          "read the state without the lock",
          "Thread.sleep");
    }
  }

  @Test
  void aFailureOnAThreadFailsTheTest() {
    Map<String, Code> failures =
        Map.of(
            "uncaught", () -> Integer.parseInt("uncaught"),
            "unread",
                () ->
                    Executors.newVirtualThreadPerTaskExecutor()
                        .submit(() -> assertThat("unread").isEmpty()));
    failures.forEach((message, code) ->
        assertThatThrownBy(() -> run(1, cluster -> forkAll(cluster, code)))
            .hasMessageContaining(message));
  }

  @Test
  void aThreadWaitsForAnAllowedSocketInRealTime() throws Exception {
    try (var server = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      Simulation.members(2)
          .reports(reports)
          .allow(getClass().getName())
          .run(cluster -> {
            var timedOut = new CompletableFuture<>();
            forkAll(
                cluster,
                () -> {
                  try (var socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
                    socket.setSoTimeout(20);
                    timedOut.complete(socket.getInputStream().read());
                  } catch (SocketTimeoutException e) {
                    timedOut.complete(true);
                  }
                });
            cluster.advance(ofMillis(1));
            assertThat(timedOut).isCompletedWithValue(true);
          });
    }
  }
}
