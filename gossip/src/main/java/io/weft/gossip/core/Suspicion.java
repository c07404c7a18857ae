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
  private static final long STALL_MEMORY_NANOS = 120_000 * Step.NANOS_PER_MILLI;

  private final long startNanos;
  private final long minNanos;
  private final long maxNanos;
  private final int expected;
  private final int witnesses;
  private final long floorNanos;
  private final long refutationNanos;
  private final List<NodeId> accusers = new ArrayList<>();
  private long deadlineNanos;
  private long postponedNanos = Long.MIN_VALUE;

  private long nextRecheckNanos;
  private boolean exit;
  private boolean portChecked;
  private boolean portOpen;
  private boolean stalledBefore;

  /**
   * @param accuser null if no live member backs the suspicion
   * @param expected confirmations needed to reach the minimum timeout
   * @param witnesses accusers needed to corroborate; 0 disables corroboration
   * @param floorNanos minimum duration once corroborated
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
      long refutationNanos,
      long recheckNanos) {
    this.startNanos = startNanos;
    this.minNanos = minNanos;
    this.maxNanos = maxNanos;
    this.expected = expected;
    this.witnesses = witnesses;
    this.floorNanos = floorNanos;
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
    long next =
        accusers.size() == witnesses
            ? Math.max(startNanos + floorNanos, nowNanos + refutationNanos)
            : decayed();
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
   * @return the start of the suspect's latest stall
   */
  long portOpen(long lastStallNanos) {
    if (!portChecked || portOpen) {
      return lastStallNanos;
    }
    portOpen = true;
    stalledBefore = lastStallNanos > startNanos - STALL_MEMORY_NANOS;
    return startNanos;
  }

  /**
   * The deadline for a suspect that may only be starved. An open port alone earns no grace, because
   * a frozen process has one too: the suspect must have sent something during this suspicion, or
   * have recovered from a recent stall.
   */
  long graceEndNanos(long heardNanos, boolean linked, long graceNanos) {
    boolean heard = heardNanos > startNanos;
    if (!portOpen || exit || !(heard || stalledBefore)) {
      return deadlineNanos;
    }
    // A link stays open only while its keepalives arrive.
    return startNanos + graceNanos * (heard || linked ? RUNNING_GRACE_FACTOR : 1);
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
    return exit ? deadlineNanos : Math.max(deadlineNanos, postponedNanos);
  }

  /**
   * The deadline when this host is starved of CPU. Load cannot close a port, so a suspect that
   * appears to have exited gets no extra time.
   */
  long stretchedNanos(int stretch) {
    return exit ? deadlineNanos : startNanos + (deadlineNanos - startNanos) * stretch;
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
