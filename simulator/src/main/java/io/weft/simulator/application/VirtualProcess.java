package io.weft.simulator.application;

import io.weft.simulator.fleet.model.Environment;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A host's process from its start to its crash, which discards everything that it scheduled. */
public final class VirtualProcess {
  private final Environment environment;
  private final Stepper stepper;
  private final int host;
  private final int start;
  private final VirtualHardware hardware;
  private final Set<Timer> timers = new LinkedHashSet<>();
  private final List<Runnable> backlog = new ArrayList<>();
  private final List<Runnable> rateListeners = new ArrayList<>();
  private long latestReadNanos;
  private boolean paused;
  private boolean alive = true;

  /** A task that is due at a time on the host's monotonic clock. */
  private final class Timer {
    final long dueNanos;
    final Runnable task;

    Timer(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
    }

    void fire() {
      if (timers.remove(this)) {
        whenRunning(() -> stepper.runTask(VirtualProcess.this, task));
      }
    }
  }

  /** {@code start} counts the host's starts, so that each has its own random numbers. */
  public VirtualProcess(
      Environment environment, Stepper stepper, VirtualHardware hardware, int host, int start) {
    this.hardware = hardware;
    this.environment = environment;
    this.stepper = stepper;
    this.host = host;
    this.start = start;
  }

  Environment environment() {
    return environment;
  }

  Stepper stepper() {
    return stepper;
  }

  public int host() {
    return host;
  }

  public boolean alive() {
    return alive;
  }

  public VirtualHardware hardware() {
    return hardware;
  }

  boolean paused() {
    return paused;
  }

  /** Stops or continues the process, as SIGSTOP and SIGCONT do. */
  public void pause(boolean on) {
    paused = on;
    environment.fabric().links().freeze(host, on);
    if (!on) {
      backlog.forEach(event -> environment.world().after(0, () -> whenRunning(event)));
      backlog.clear();
    }
  }

  /** Handles an event now, or after a pause, or never if the process crashes first. */
  void whenRunning(Runnable event) {
    if (paused) {
      backlog.add(event);
    } else if (alive) {
      event.run();
    }
  }

  void onClockRateChange(Runnable listener) {
    rateListeners.add(listener);
  }

  /** Reschedules the pending tasks after a change of the clock's rate. */
  public void clockRateChanged() {
    rateListeners.forEach(Runnable::run);
    List<Timer> pending = List.copyOf(timers);
    timers.clear();
    pending.forEach(timer -> after(timer.dueNanos - hardware.nanoTime(), timer.task));
  }

  void kill() {
    alive = false;
  }

  void checkAlive() {
    stepper.threads().check();
    if (!alive) {
      throw new IllegalStateException(
          "this object belongs to a process on host "
              + host
              + " that has crashed: get the new one after restart()");
    }
  }

  /** Schedules application code. */
  void after(long delayNanos, Runnable task) {
    Timer timer =
        new Timer(hardware.nanoTime() + Math.clamp(delayNanos, 0, Long.MAX_VALUE / 2), task);
    timers.add(timer);
    environment.world().at(hardware.after(delayNanos), timer::fire);
  }

  /** Schedules application code that has a thread of its own in production, and so may block. */
  void spawn(long delayNanos, String name, Runnable task) {
    after(delayNanos, () -> stepper.hostThreads().run(this, name, task));
  }

  void clockRead(long nanos) {
    latestReadNanos = nanos;
  }

  /** How far {@link VirtualClockReads} is ahead. A wait adds this, or it would seem too short. */
  long clockLeadNanos() {
    return Math.max(0, latestReadNanos - hardware.nanoTime());
  }

  RandomGenerator stream(String purpose) {
    return environment.world().random().stream(purpose + "-" + start, host);
  }

  public Clock newClock() {
    return new VirtualClock(hardware, ZoneOffset.UTC);
  }

  public RandomGenerator newRandom() {
    RandomGenerator stream = stream("application");
    return () -> {
      stepper.threads().check();
      long value = stream.nextLong();
      stepper.journal().add(host, "generated the random number", value);
      return value;
    };
  }
}
