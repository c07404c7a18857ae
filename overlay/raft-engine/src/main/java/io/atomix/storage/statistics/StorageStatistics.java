package io.atomix.storage.statistics;

/** Reports unlimited space: compaction runs on schedule, and a full disk fails the write. */
public final class StorageStatistics {
  public long getUsableSpace() {
    return Long.MAX_VALUE;
  }

  public long getTotalSpace() {
    return Long.MAX_VALUE;
  }

  /** 0 means unknown. */
  public long getFreeMemory() {
    return 0;
  }

  public long getTotalMemory() {
    return 0;
  }
}
