package io.weft.simulator.fleet.model;

/**
 * A host's monotonic and wall clocks. Both drift at the host's rate, and only the wall clock jumps.
 * The monotonic one starts negative, as System.nanoTime may.
 */
public final class HostClock {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private long baseWorldNanos;
  private long baseLocalNanos;
  private double rate;
  private final long wallOffsetMillis;
  private long jumpedMillis;

  public HostClock(long originNanos, double rate) {
    this.baseLocalNanos = originNanos;
    this.rate = rate;
    this.wallOffsetMillis = Identities.EPOCH_MILLIS - originNanos / NANOS_PER_MILLI;
  }

  /** Converts simulation time to the local monotonic time. */
  public long monotonic(long worldNanos) {
    long passed = worldNanos - baseWorldNanos;
    return baseLocalNanos + (rate == 1 ? passed : (long) (passed * rate));
  }

  /** The inverse of {@link #monotonic}. */
  long worldTime(long localNanos) {
    if (localNanos == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    long passed = localNanos - baseLocalNanos;
    if (rate == 1) {
      return baseWorldNanos + passed;
    }
    long world = baseWorldNanos + (long) (passed / rate);
    while (monotonic(world) < localNanos) {
      world++;
    }
    return world;
  }

  /** Converts simulation time to local Unix time. */
  long wallMillis(long worldNanos) {
    return wallOffsetMillis + jumpedMillis + monotonic(worldNanos) / NANOS_PER_MILLI;
  }

  public void jump(long byMillis) {
    jumpedMillis += byMillis;
  }

  /** The sum of all jumps. */
  public long jumpedMillis() {
    return jumpedMillis;
  }

  public double rate() {
    return rate;
  }

  public void run(long worldNanos, double newRate) {
    baseLocalNanos = monotonic(worldNanos);
    baseWorldNanos = worldNanos;
    rate = newRate;
  }
}
