package io.weft.overlay.agent.voters;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.state.RegistryReplica;

/**
 * Finds out that the voters count this one out though it takes itself for one of them: it was taken
 * out while it was away, and nobody tells it. One that asks to be taken out on a wrong guess may
 * take the majority with it; so the proof is a write that is committed without it (INV-MEM-5).
 */
final class DemotionDetector {
  /** For so long it has heard nothing of a linked leader when it tries a write. */
  static final long TRY_MILLIS = 10_000;

  /** And for so long in the end: longer than a link may be dead and seem to be up. */
  static final long SURE_MILLIS = 20_000;

  /** Who has not looked for so long has stood still, and seen nothing either. */
  private static final long STALL_MILLIS = 2_000;

  private static final long NOT_TRIED = Long.MAX_VALUE;

  private final HostContext context;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private long lookedNanos;
  private long sinceNanos;
  private long triedAtIndex = NOT_TRIED;
  private boolean trying;

  DemotionDetector(HostContext context, Voters voters, RegistryReplica replica, Proposer proposer) {
    this.context = context;
    this.voters = voters;
    this.replica = replica;
    this.proposer = proposer;
  }

  void start() {
    lookedNanos = context.now();
    sinceNanos = context.now();
  }

  /** To be called a few times a second. */
  void look() {
    if (!voters.missesLinkedLeader() || isOver(lookedNanos, STALL_MILLIS)) {
      sinceNanos = context.now();
      triedAtIndex = NOT_TRIED;
    } else if (isOver(sinceNanos, TRY_MILLIS) && !trying && !wasWritten()) {
      triedAtIndex = Math.min(triedAtIndex, replica.index());
      trying = true;
      proposer.probe(() -> trying = false, _ -> trying = false);
    }
    lookedNanos = context.now();
  }

  boolean isProven() {
    return wasWritten() && isOver(sinceNanos, SURE_MILLIS);
  }

  private boolean wasWritten() {
    return replica.index() > triedAtIndex;
  }

  private boolean isOver(long nanos, long millis) {
    return nanos + millis * HostContext.NANOS_PER_MILLI <= context.now();
  }
}
