package io.weft.simulator.fleet.model;

import io.weft.raft.LogClock;
import io.weft.raft.RaftRuntime;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * Supplies a host's Raft engine with virtual time, randomness and scheduling. As on the real engine
 * thread, an exception fails only its task.
 */
final class EngineRuntime implements RaftRuntime {
  private final Machine host;
  private final long life;
  private final RandomGenerator random;
  private final LogClock logClock;

  /** The engine thread is blocked on a slow disk until then. */
  private long waitsUntilNanos;

  EngineRuntime(Machine host, long life, RandomGenerator random) {
    this.host = host;
    this.life = life;
    this.random = random;
    LogClock.Reading former = host.disk().clock;
    this.logClock =
        former == null
            ? new LogClock(host.wallMillis(), host.monotonicNanos())
            : LogClock.after(former);
  }

  private void saveClock() {
    logClock
        .reading(host.wallMillis(), host.monotonicNanos())
        .ifPresent(reading -> host.disk().clock = reading);
  }

  @Override
  public long wallMillis() {
    long millis = logClock.millis(host.wallMillis(), host.monotonicNanos());
    host.environment().monitor().clockShown(host.number(), millis);
    return millis;
  }

  @Override
  public long leaderMillis() {
    long millis = logClock.leads(host.wallMillis(), host.monotonicNanos());
    saveClock();
    return millis;
  }

  @Override
  public void heard(long leaderMillis) {
    logClock.heard(leaderMillis, host.wallMillis(), host.monotonicNanos());
    saveClock();
  }

  @Override
  public OptionalLong agreedMillis() {
    return logClock.agreedMillis(host.wallMillis(), host.monotonicNanos());
  }

  @Override
  public void told(long voterMillis) {
    logClock.told(voterMillis, host.wallMillis(), host.monotonicNanos());
  }

  @Override
  public long monotonicNanos() {
    return host.monotonicNanos();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void execute(Runnable task) {
    runAt(host.world().nowNanos(), () -> run(task));
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    boolean[] cancelled = {false};
    runAt(
        host.worldTime(host.monotonicNanos() + delay.toNanos()),
        () -> {
          if (!cancelled[0]) {
            run(task);
          }
        });
    return () -> cancelled[0] = true;
  }

  private void runAt(long atNanos, Runnable work) {
    host.turns()
        .ofEngine(
            life,
            atNanos,
            () -> {
              if (host.world().nowNanos() < waitsUntilNanos) {
                runAt(waitsUntilNanos, work);
              } else {
                work.run();
              }
            });
  }

  private void run(Runnable task) {
    RaftRuntime.install(this);
    try {
      task.run();
    } catch (RuntimeException e) {
      host.engineTaskFailed(e);
    } finally {
      RaftRuntime.install(null);
      waitsUntilNanos = host.world().nowNanos() + host.disk().engineNanos();
    }
  }

  @Override
  public boolean isCurrent() {
    return true; // the simulation is single-threaded
  }
}
