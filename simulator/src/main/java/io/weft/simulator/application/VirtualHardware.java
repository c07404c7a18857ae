package io.weft.simulator.application;

import io.weft.simulator.disk.Disk;
import io.weft.simulator.disk.DiskHealth;
import io.weft.simulator.fleet.model.HostClock;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A host's clock and disk, which outlive its processes. */
public final class VirtualHardware implements Disk.Owner {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  private final Stepper stepper;
  private final RandomGenerator diskRandom;
  private final DiskHealth diskHealth;
  private final HostClock clock = new HostClock(0, 1);
  private @Nullable Disk disk;
  private @Nullable Runnable crashAtSync;

  public VirtualHardware(Stepper stepper, RandomGenerator diskRandom, DiskHealth diskHealth) {
    this.diskHealth = diskHealth;
    this.stepper = stepper;
    this.diskRandom = diskRandom;
  }

  public HostClock clock() {
    return clock;
  }

  long nanoTime() {
    return clock.monotonic(stepper.nowNanos());
  }

  /** The simulation time at which this host's monotonic clock has advanced by the delay. */
  long after(long delayNanos) {
    boolean exact = clock.rate() == 1 || delayNanos <= 0;
    return stepper.after(exact ? delayNanos : (long) Math.ceil((delayNanos + 1.0) / clock.rate()));
  }

  public Path disk() {
    if (disk == null) {
      disk = new Disk(this, diskHealth);
    }
    return disk.getPath("/");
  }

  public DiskHealth diskHealth() {
    return diskHealth;
  }

  /** Sets what crashes the host when its application next syncs; null for nothing. */
  public void crashAtSync(@Nullable Runnable crash) {
    crashAtSync = crash;
  }

  /** Loses or tears unsynced writes, and describes each loss. */
  public List<String> crash() {
    crashAtSync = null;
    return disk == null ? List.of() : disk.crash(diskRandom);
  }

  @Override
  public Instant now() {
    return START.plusNanos(nanoTime()).plusMillis(clock.jumpedMillis());
  }

  @Override
  public void beforeAccess() {
    stepper.threads().check();
    if (stepper.taskKilled()) {
      throw new Error("the host crashed during this task");
    }
  }

  @Override
  public void beforeSync() {
    if (crashAtSync != null && stepper.inCallback()) {
      crashAtSync.run();
      stepper.killTask();
      beforeAccess();
    }
  }
}
