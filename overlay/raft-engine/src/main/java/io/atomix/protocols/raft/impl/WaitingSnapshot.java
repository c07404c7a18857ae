package io.atomix.protocols.raft.impl;

import io.atomix.protocols.raft.storage.snapshot.Snapshot;

/**
 * Applies a received snapshot that ends at the commit index. Atomix waits for the next entry, so an
 * idle replica would stay stale.
 */
public final class WaitingSnapshot {
  private WaitingSnapshot() {}

  /** Call on the server thread. Does nothing if no snapshot is pending. */
  public static void apply(RaftContext raft) {
    Snapshot snapshot = raft.getSnapshotStore().getCurrentSnapshot();
    if (snapshot != null
        && snapshot.index() > raft.getLastApplied()
        && snapshot.index() == raft.getCommitIndex()) {
      raft.getServiceManager().install(snapshot);
      raft.setLastApplied(snapshot.index());
    }
  }
}
