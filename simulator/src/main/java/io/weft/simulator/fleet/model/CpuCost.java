package io.weft.simulator.fleet.model;

/**
 * The CPU time of an operation at one host, in microseconds, from {@code
 * bench/simulation/cpu-costs}.
 */
public enum CpuCost {
  /** One wake-up of the control thread. */
  STEP(6_800, 1_000),
  /** One wake-up of a transport or probe thread, whose caches have gone cold while it slept. */
  WAKE_UP(660, 540),
  /** One datagram, sent or received. */
  DATAGRAM(200, 170),
  MESSAGE(520, 280),
  /**
   * The core's handling of one received link message, which batching does not save. It is fitted to
   * {@code bench/cluster/heal}, whose agents mostly interpret this code, so it has no warm value.
   * The core only forwards Raft's messages, so they are exempt.
   */
  DISPATCH(1_200, 1_200),
  /**
   * One path probe that the core creates or receives, fitted like {@link #DISPATCH}. A partition
   * causes thousands, so the JIT compiles this code along the way.
   */
  PATH_PROBE(750, 170, 3_000),
  /** One signature, created or verified. */
  SIGNATURE(2_600, 1_300),
  KEY_EXCHANGE(14_000, 3_000),
  HANDSHAKE(55_000, 17_000);

  /** The benchmark counts an operation as warm after this many. */
  private static final int WARM_UP = 250;

  private final long coldNanos;
  final long warmNanos;
  private final int warmUp;

  CpuCost(long coldMicros, long warmMicros) {
    this(coldMicros, warmMicros, WARM_UP);
  }

  CpuCost(long coldMicros, long warmMicros, int warmUp) {
    this.warmUp = warmUp;
    coldNanos = coldMicros * 1_000;
    warmNanos = warmMicros * 1_000;
  }

  /** The cost in a JVM that has run the operation this often. */
  public long nanos(long runs) {
    return warmNanos + (coldNanos - warmNanos) * Math.max(0, warmUp - runs) / warmUp;
  }
}
