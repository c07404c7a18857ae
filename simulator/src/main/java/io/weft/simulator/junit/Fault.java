package io.weft.simulator.junit;

import io.weft.simulator.scenario.RandomKind;
import java.util.List;

/** A kind of {@linkplain Cluster#randomFaults random fault}. */
public enum Fault {
  /** Splits the hosts into two groups. */
  PARTITION(RandomKind.PARTITION),
  /** Drops one group's traffic to the other. */
  ONE_WAY(RandomKind.ONE_WAY),
  /** Splits the hosts into two groups that share one host. */
  BRIDGE(RandomKind.BRIDGE),
  /** Delays some hosts' traffic by 20 ms to 2 s. */
  DELAY(RandomKind.DELAY),
  /** Drops 5% to 80% of some hosts' packets. */
  LOSS(RandomKind.LOSS),
  /** Crashes some hosts, which lose or tear their unsynced writes, and restarts them later. */
  CRASH(RandomKind.CRASH),
  /**
   * Crashes some hosts {@linkplain MemberCluster#crashAtSync during their next sync}, and restarts
   * them later. Half of these syncs throw an {@code IOException} first. The host then crashes when
   * that task ends or next uses the disk, and what the task throws is ignored. Weft's agents crash
   * at once.
   */
  CRASH_AT_SYNC(RandomKind.FULL_DISK),
  /** Pauses some hosts' processes. */
  PAUSE(RandomKind.PAUSE),
  /**
   * Sets some hosts' wall clocks up to two minutes ahead or behind, until the random faults end.
   */
  CLOCK_JUMP(RandomKind.CLOCK_JUMP),
  /** Runs some hosts' clocks and timers up to 5% fast or slow. */
  CLOCK_DRIFT(RandomKind.CLOCK_DRIFT),
  /** Holds the messages that some hosts send, and releases them later. */
  HOLD(RandomKind.REORDER);

  /** Changing this list would change the faults of every seed that users have recorded. */
  static final List<Fault> DEFAULTS = List.of(PARTITION, ONE_WAY, BRIDGE, DELAY, LOSS, CRASH);

  final RandomKind kind;

  Fault(RandomKind kind) {
    this.kind = kind;
  }
}
