package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.coordinate.Coordinate;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Local state for one peer. Every node has one per member, so it is kept small: RTT samples and the
 * coordinate are inlined to save memory and cache misses, and only unhealthy members have an extra
 * object.
 */
final class MemberEntry {
  private static final long NEVER = Long.MIN_VALUE;

  private static final float NONE = -1;

  /** EWMA weight of a new RTT sample. */
  private static final float WEIGHT = 0.2f;

  private static final long STARTUP_NANOS = 60_000 * Step.NANOS_PER_MILLI;

  /** How long a late response counts as a stall; short, because any long GC pause causes one. */
  private static final long LATE_RESPONSE_MEMORY_NANOS = 10_000 * Step.NANOS_PER_MILLI;

  /** Longer than the heal of a large cluster, at whose start every member refutes. */
  private static final long REFUTATION_MEMORY_NANOS = 60_000 * Step.NANOS_PER_MILLI;

  MemberItem item;

  /** When this node first learned of the member. */
  long addedNanos = NEVER;

  /** Until when the member counts as having just returned from a failure. */
  long returningUntilNanos = Long.MIN_VALUE;

  // Maintained by MemberIndex.
  @Nullable FailureState failureState;
  int position = -1;

  long heardNanos = NEVER;

  /** Until when the member counts as having stalled recently. */
  long stalledUntilNanos = NEVER;

  /** Until when the member counts as having refuted an accusation recently. */
  long refutedUntilNanos = NEVER;

  // The RTT's moving average and last two samples.
  private float smoothedMillis = NONE;
  private float lastMillis = NONE;
  private float secondLastMillis = NONE;

  /** A lower bound on the probe timeout, raised by late acks that give no RTT sample. */
  float backoffMillis;

  // The encoded coordinate; restBits is 0 until a valid one arrives.
  private long axesBits;
  private long restBits;

  // Whether UDP seems blocked, and how many consecutive acks contradict that.
  boolean linkOnly;
  byte contraryAcks;

  /**
   * Whether the member has acknowledged this node's current item, so messages can omit that item.
   */
  boolean introduced;

  /** Whether it is queued in the current probe round. */
  boolean inRound;

  MemberEntry(MemberItem item) {
    this.item = item;
  }

  NodeId id() {
    return item.id();
  }

  boolean present() {
    return item.state() == MemberState.ALIVE || item.state() == MemberState.SUSPECT;
  }

  @Nullable Suspicion suspicion() {
    return failureState instanceof Suspicion suspicion ? suspicion : null;
  }

  Absence absence() {
    if (failureState instanceof Absence absence) {
      return absence;
    }
    throw new IllegalStateException(id() + " is not gone but " + item.state());
  }

  /** The smoothed RTT, including outliers; -1 if unknown. */
  float rttMillis() {
    return smoothedMillis;
  }

  /** The smaller of the last two samples, since a new process responds slowly; -1 if unknown. */
  float pathRttMillis() {
    return secondLastMillis < 0 ? lastMillis : Math.min(lastMillis, secondLastMillis);
  }

  /**
   * Records an RTT sample.
   *
   * @return the value for coordinates: the median of the last three samples, or the smaller of two,
   *     which filters out delay spikes (Ledlie et al., 2007)
   */
  double addSample(double millis) {
    float newest = (float) millis;
    smoothedMillis =
        smoothedMillis < 0 ? newest : smoothedMillis + WEIGHT * (newest - smoothedMillis);
    float a = lastMillis;
    float b = secondLastMillis;
    secondLastMillis = a;
    lastMillis = newest;
    if (a < 0) {
      return newest;
    }
    return b < 0
        ? Math.min(newest, a)
        : Math.max(Math.min(newest, a), Math.min(Math.max(newest, a), b));
  }

  void setCoordinate(Coordinate coordinate) {
    axesBits = coordinate.axesBits();
    restBits = coordinate.restBits();
  }

  @Nullable Coordinate coordinate() {
    return restBits == 0 ? null : Coordinate.ofBits(axesBits, restBits);
  }

  /** Discards measurements after a move or restart. */
  void resetPath() {
    smoothedMillis = NONE;
    lastMillis = NONE;
    secondLastMillis = NONE;
    backoffMillis = 0;
    axesBits = 0;
    restBits = 0;
    linkOnly = false;
    contraryAcks = 0;
    stalledUntilNanos = NEVER;
    refutedUntilNanos = NEVER;
  }

  void refuted(long nowNanos) {
    refutedUntilNanos = nowNanos + REFUTATION_MEMORY_NANOS;
  }

  /**
   * Whether the member is new here and has not yet acknowledged two probes. Every member is new to
   * a node that has just started, so those that started long before it are excluded. An agent's
   * generation is its start time in milliseconds.
   */
  boolean isStarting(long nowNanos, MemberItem self) {
    return addedNanos > nowNanos - STARTUP_NANOS
        && secondLastMillis < 0
        && item.generation() > self.generation() - STARTUP_NANOS / Step.NANOS_PER_MILLI;
  }

  /** Records an ack that came late, unless the path is known to be that slow. */
  void ackedLate(long nowNanos, long limitMillis) {
    if (pathRttMillis() < limitMillis) {
      respondedLate(nowNanos);
    }
  }

  /** Records a sign that the member runs, but slowly: a late ack, or a refutation. */
  void respondedLate(long nowNanos) {
    stalledUntilNanos = Math.max(stalledUntilNanos, nowNanos + LATE_RESPONSE_MEMORY_NANOS);
  }

  boolean heardWithin(long nowNanos, long nanos) {
    return heardNanos != NEVER && nowNanos - heardNanos < nanos;
  }
}
