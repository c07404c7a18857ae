package io.atomix.protocols.raft.storage.snapshot;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.utils.time.WallClockTimestamp;
import io.weft.raft.store.RaftStore;
import io.weft.raft.store.StateSnapshot;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Keeps only the latest snapshot. */
public final class SnapshotStore implements AutoCloseable {
  private final RaftStore store;
  private final RaftLog log;

  public SnapshotStore(RaftStore store, RaftLog log) {
    this.store = store;
    this.log = log;
  }

  public @Nullable Snapshot getCurrentSnapshot() {
    return store.snapshot().map(saved -> new Snapshot(this, saved)).orElse(null);
  }

  public @Nullable Snapshot getSnapshot(long index) {
    Snapshot current = getCurrentSnapshot();
    return current != null && current.index() == index ? current : null;
  }

  /**
   * Starts a snapshot.
   *
   * @param told a received snapshot's term (see {@link Snapshot#timestamp}); ignored for a local
   *     one
   */
  public Snapshot newTemporarySnapshot(long index, WallClockTimestamp told) {
    long term = log.hasCommitted(index) ? log.read(index).entry().term() : told.unixTimestamp();
    return new Snapshot(this, new StateSnapshot(index, term, new byte[0]));
  }

  void save(StateSnapshot written) {
    try {
      store.saveSnapshot(written);
    } catch (IOException e) {
      throw RaftStorage.failed(e);
    }
  }

  @Override
  public void close() {}
}
