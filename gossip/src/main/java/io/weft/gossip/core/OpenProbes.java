package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Outstanding probes in sequence order, usually about two. The list is intrusive to save two cache
 * misses per ack.
 */
final class OpenProbes {
  /** Late acks still give an RTT sample for this many probe intervals. */
  private static final int LATE_INTERVALS = 4;

  /** A round trip this long is measured and awaited, however short the probe interval. */
  static final long LONG_PATH_MILLIS = 2_000;

  private final long lateNanos;
  private final Schedule schedule;
  private @Nullable Probe first;

  OpenProbes(long probeIntervalMillis, Schedule schedule) {
    this.lateNanos =
        Math.max(LATE_INTERVALS * probeIntervalMillis, LONG_PATH_MILLIS) * Step.NANOS_PER_MILLI;
    this.schedule = schedule;
  }

  /** The sequence number must be the highest so far. */
  void add(Probe probe) {
    Probe last = first;
    if (last == null) {
      first = probe;
    } else {
      while (last.next != null) {
        last = last.next;
      }
      last.next = probe;
    }
    schedule.openProbesNanos = Math.min(schedule.openProbesNanos, probe.directNanos);
  }

  @Nullable Probe find(long sequence) {
    Probe probe = first;
    while (probe != null && probe.sequence != sequence) {
      probe = probe.next;
    }
    return probe;
  }

  /** Returns the unacknowledged probe that the loss of this member's link prompted. */
  @Nullable Probe afterLinkLoss(NodeId target) {
    Probe probe = first;
    while (probe != null
        && !(probe.reason == Probe.Reason.LINK_LOST && probe.target.equals(target))) {
      probe = probe.next;
    }
    return probe;
  }

  void remove(Probe probe) {
    if (first == probe) {
      first = probe.next;
    } else {
      Probe before = first;
      while (before != null && before.next != probe) {
        before = before.next;
      }
      if (before != null) {
        before.next = probe.next;
      }
    }
    updateDeadline();
  }

  /** Whether an active probe targets the suspect's current incarnation. */
  boolean isProbing(MemberEntry suspect) {
    for (Probe p = first; p != null; p = p.next) {
      if (p.isProbing(suspect)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the probes that are due for indirect probing. */
  List<Probe> indirect(long nowNanos) {
    List<Probe> found = new ArrayList<>();
    for (Probe p = first; p != null; p = p.next) {
      if (!p.indirectSent && p.directNanos <= nowNanos) {
        found.add(p);
      }
    }
    return found;
  }

  /** Marks and returns newly timed-out probes, and drops those too old even for a late ack. */
  List<Probe> expire(long nowNanos) {
    List<Probe> found = new ArrayList<>();
    Probe kept = null;
    for (Probe p = first; p != null; p = p.next) {
      if (!p.timedOut && p.finalNanos <= nowNanos) {
        p.timedOut = true;
        found.add(p);
      }
      if (p.finalNanos + lateNanos > nowNanos) {
        kept = p;
      } else if (kept == null) {
        first = p.next;
      } else {
        kept.next = p.next;
      }
    }
    updateDeadline();
    return found;
  }

  private void updateDeadline() {
    long due = Long.MAX_VALUE;
    for (Probe p = first; p != null; p = p.next) {
      due =
          Math.min(
              due,
              p.timedOut
                  ? p.finalNanos + lateNanos
                  : p.indirectSent ? p.finalNanos : p.directNanos);
    }
    schedule.openProbesNanos = due;
  }
}
