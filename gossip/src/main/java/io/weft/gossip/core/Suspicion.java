package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A suspicion timer. Independent confirmations shrink the timeout logarithmically from its maximum
 * to its minimum (Lifeguard, Dadgar et al. 2017, section IV-B); in a cluster too small to confirm,
 * it starts at the minimum. Once enough accusers corroborate it, only the time to refute the last
 * one remains.
 */
final class Suspicion implements FailureState {
  private static final int RUNNING_GRACE_FACTOR = 3;

  /** The default settings' longest grace. Slower settings do not make a stall any longer. */
  private static final long MAX_STALL_NANOS = 36_000 * Step.NANOS_PER_MILLI;

  private static final long STALL_MEMORY_NANOS = 120_000 * Step.NANOS_PER_MILLI;

  private final long startNanos;
  private final long minNanos;
  private final long maxNanos;
  private final int expected;
  private final int witnesses;
  private final long floorNanos;
  private final long silentFloorNanos;
  private final long refutationNanos;
  private final List<NodeId> accusers = new ArrayList<>();
  private long deadlineNanos;
  private long postponedNanos = Long.MIN_VALUE;

  /** The deadline if the port is silent; set once the suspicion is corroborated. */
  private long silentDeadlineNanos = Long.MAX_VALUE;

  private long nextRecheckNanos;
  private boolean exit;
  private boolean portChecked;
  private boolean portOpen;
  private boolean portSilent;
  private boolean stalledBefore;

  /**
   * @param accuser null if no live member backs the suspicion
   * @param expected confirmations needed to reach the minimum timeout
   * @param witnesses accusers needed to corroborate; 0 disables corroboration
   * @param floorNanos minimum duration once corroborated
   * @param silentFloorNanos the same for a suspect whose port is silent
   * @param refutationNanos minimum time after the last witness
   * @param recheckNanos delay before probing a suspect without an accuser; capped at half the
   *     timeout
   */
  Suspicion(
      long startNanos,
      @Nullable NodeId accuser,
      int expected,
      long minNanos,
      long maxNanos,
      int witnesses,
      long floorNanos,
      long silentFloorNanos,
      long refutationNanos,
      long recheckNanos) {
    this.startNanos = startNanos;
    this.minNanos = minNanos;
    this.maxNanos = maxNanos;
    this.expected = expected;
    this.witnesses = witnesses;
    this.floorNanos = floorNanos;
    this.silentFloorNanos = silentFloorNanos;
    this.refutationNanos = refutationNanos;
    if (accuser != null) {
      accusers.add(accuser);
    }
    deadlineNanos = decayed();
    nextRecheckNanos = startNanos + Math.min(recheckNanos, (deadlineNanos - startNanos) / 2);
  }

  /** Whether the accuser is new and still needed, and so worth gossiping. */
  boolean counts(NodeId accuser) {
    return accusers.size() < (witnesses > 0 ? witnesses : expected + 1)
        && !accusers.contains(accuser);
  }

  /** Adds an accuser that {@link #counts}. */
  void confirm(NodeId accuser, long nowNanos) {
    accusers.add(accuser);
    long next = decayed();
    if (accusers.size() == witnesses) {
      next = Math.max(startNanos + floorNanos, nowNanos + refutationNanos);
      silentDeadlineNanos = Math.max(startNanos + silentFloorNanos, nowNanos + refutationNanos);
    }
    deadlineNanos = Math.min(deadlineNanos, next);
  }

  /** Whether there is no accuser and a local probe is due. */
  boolean dueForRecheck(long nowNanos) {
    return accusers.isEmpty() && nextRecheckNanos <= nowNanos;
  }

  void scheduleRecheck(long againNanos) {
    nextRecheckNanos = againNanos;
  }

  /** Returns true once, if the suspicion began by the given time. */
  boolean startPortCheck(long beganByNanos) {
    boolean due = !portChecked && !exit && startNanos <= beganByNanos;
    portChecked |= due;
    return due;
  }

  /**
   * Records that the suspect has stalled with its port open. The late result of an earlier
   * suspicion's check is ignored.
   *
   * @return until when the suspect counts as having stalled recently
   */
  long portOpen(long stalledUntilNanos) {
    if (!portChecked || portOpen) {
      return stalledUntilNanos;
    }
    portOpen = true;
    stalledBefore = stalledUntilNanos > startNanos;
    return startNanos + STALL_MEMORY_NANOS;
  }

  /**
   * Records that the port accepted no connection, so the suspect is not just paused or starting.
   */
  void portSilent() {
    portSilent |= portChecked && !portOpen;
  }

  /** The deadline for a suspect that may be stalled in its startup. */
  long startupEndNanos(long graceNanos) {
    boolean gone = exit || (portSilent && !portOpen);
    return gone ? ordinaryNanos() : startNanos + graceNanos * RUNNING_GRACE_FACTOR;
  }

  /**
   * The deadline for a suspect that may only be starved. An open port alone earns only the minimum
   * timeout without witnesses, because a frozen process has one too. For more, the suspect must
   * have sent something during this suspicion, or have recovered from a recent stall.
   */
  long graceEndNanos(long heardNanos, boolean linked, long graceNanos) {
    if (!portOpen || exit) {
      return ordinaryNanos();
    }
    boolean heard = heardNanos > startNanos;
    if (!heard && !stalledBefore) {
      return Math.max(deadlineNanos, startNanos + minNanos);
    }
    // A link stays open only while its keepalives arrive.
    long endNanos = startNanos + graceNanos * (heard || linked ? RUNNING_GRACE_FACTOR : 1);
    // The port is checked only once, and the suspect may have stopped since (INV-MEM-1).
    return heard && !linked
        ? Math.min(endNanos, heardNanos + Math.max(graceNanos, MAX_STALL_NANOS))
        : endNanos;
  }

  /**
   * The deadline for a suspect that may have refuted recently. Unless its port shows otherwise, it
   * is then probably overloaded, and the reconnections after a false failure would keep it so.
   */
  long afterRefutationNanos(long refutedUntilNanos, long graceNanos) {
    return exit || portSilent || refutedUntilNanos <= startNanos
        ? ordinaryNanos()
        : startNanos + Math.max(minNanos, graceNanos);
  }

  void exited(long latestNanos) {
    exit = true;
    deadlineNanos = Math.min(deadlineNanos, latestNanos);
  }

  boolean isExit() {
    return exit;
  }

  boolean isAccuser(NodeId id) {
    return accusers.contains(id);
  }

  int accusers() {
    return accusers.size();
  }

  long deadlineNanos() {
    return exit ? deadlineNanos : Math.max(ordinaryNanos(), postponedNanos);
  }

  private long ordinaryNanos() {
    return portSilent && !exit ? Math.min(deadlineNanos, silentDeadlineNanos) : deadlineNanos;
  }

  /**
   * The deadline when this host is starved of CPU. Load cannot close a port, so a suspect that
   * appears to have exited gets no extra time.
   */
  long stretchedNanos(int stretch) {
    return exit ? deadlineNanos : startNanos + (ordinaryNanos() - startNanos) * stretch;
  }

  void postpone(long untilNanos) {
    postponedNanos = untilNanos;
  }

  private long decayed() {
    if (expected <= 0) {
      return startNanos + minNanos;
    }
    double share = Math.log(Math.max(1, accusers.size())) / Math.log(expected + 1.0);
    long left = maxNanos - (long) (share * (maxNanos - minNanos));
    return startNanos + Math.max(minNanos, left);
  }
}
