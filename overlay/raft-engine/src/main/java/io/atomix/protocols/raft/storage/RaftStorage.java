package io.atomix.protocols.raft.storage;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.storage.system.MetaStore;
import io.atomix.storage.StorageLevel;
import io.atomix.storage.statistics.StorageStatistics;
import io.weft.raft.EntryCodec;
import io.weft.raft.RaftRuntime;
import io.weft.raft.store.RaftStore;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Atomix's entry point to the log, metadata and snapshots. */
public final class RaftStorage {
  private final RaftStore store;
  private final EntryCodec codec;
  private final RaftLog log;

  /**
   * Wraps a store, which Atomix will close.
   *
   * @param codec encodes entries and configurations
   */
  public RaftStorage(RaftStore store, EntryCodec codec) {
    this.store = store;
    this.codec = codec;
    this.log = new RaftLog(store.log(), codec);
  }

  /** Reports a disk failure directly, since Atomix may swallow the exception in a future. */
  public static UncheckedIOException failed(IOException cause) {
    RaftRuntime.current().diskFailed(cause);
    return new UncheckedIOException(cause);
  }

  public MetaStore openMetaStore() {
    return new MetaStore(store, codec);
  }

  public RaftLog openLog() {
    return log;
  }

  public SnapshotStore openSnapshotStore() {
    return new SnapshotStore(store, log);
  }

  // The remaining methods return fixed values that Atomix requires.

  /** The agent already ensures exclusive use of the directory. */
  public boolean lock(String member) {
    return true;
  }

  /** Compaction never waits until the host is idle. */
  public boolean dynamicCompaction() {
    return false;
  }

  /** Disables compaction on memory pressure. */
  public StorageLevel storageLevel() {
    return StorageLevel.DISK;
  }

  /** Disables early compaction on low disk space. */
  public StorageStatistics statistics() {
    return new StorageStatistics();
  }

  public int maxLogSegmentSize() {
    return 0;
  }

  public double freeDiskBuffer() {
    return 0;
  }

  public double freeMemoryBuffer() {
    return 0;
  }
}
