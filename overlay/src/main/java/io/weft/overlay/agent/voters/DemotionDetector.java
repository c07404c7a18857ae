package io.weft.overlay.agent.voters;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.state.RegistryReplica;

/**
 * Detects that this voter was removed while it was down, of which nobody notifies it. Leaving on a
 * wrong guess could lose quorum, so the proof is a write committed without it (INV-MEM-5).
 */
final class DemotionDetector {
  /** How long a connected leader may be silent before this voter probes it with a write. */
  static final long PROBE_MILLIS = 10_000;

  /**
   * How long the leader must be silent before this voter counts as removed; longer than a dead link
   * can appear up.
   */
  static final long CONFIRM_MILLIS = 20_000;

  /** A longer gap between checks is a local pause, and restarts the measurement. */
  private static final long STALL_MILLIS = 2_000;

  private static final long NOT_TRIED = Long.MAX_VALUE;

  private final HostContext context;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private long checkedNanos;
  private long sinceNanos;
  private long triedAtIndex = NOT_TRIED;
  private boolean probing;

  DemotionDetector(HostContext context, Voters voters, RegistryReplica replica, Proposer proposer) {
    this.context = context;
    this.voters = voters;
    this.replica = replica;
    this.proposer = proposer;
  }

  void start() {
    checkedNanos = context.now();
    sinceNanos = context.now();
  }

  /** Must be called several times a second. */
  void check() {
    if (!voters.missesLinkedLeader() || hasElapsed(checkedNanos, STALL_MILLIS)) {
      sinceNanos = context.now();
      triedAtIndex = NOT_TRIED;
    } else if (hasElapsed(sinceNanos, PROBE_MILLIS) && !probing && !wasWritten()) {
      triedAtIndex = Math.min(triedAtIndex, replica.index());
      probing = true;
      proposer.probe(() -> probing = false, _ -> probing = false);
    }
    checkedNanos = context.now();
  }

  boolean isProven() {
    return wasWritten() && hasElapsed(sinceNanos, CONFIRM_MILLIS);
  }

  private boolean wasWritten() {
    return replica.index() > triedAtIndex;
  }

  private boolean hasElapsed(long nanos, long millis) {
    return nanos + millis * HostContext.NANOS_PER_MILLI <= context.now();
  }
}
