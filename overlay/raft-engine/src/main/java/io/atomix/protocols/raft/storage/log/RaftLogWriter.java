package io.atomix.protocols.raft.storage.log;

import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.atomix.storage.journal.JournalWriter;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log. Entries are durable after {@link #flush} or {@link #commit}. A follower flushes
 * before it responds; a leader counts itself in the quorum, so it syncs once per commit.
 */
public final class RaftLogWriter implements JournalWriter<RaftLogEntry> {
  private final RaftLog log;

  RaftLogWriter(RaftLog log) {
    this.log = log;
  }

  @Override
  public long getLastIndex() {
    return log.last();
  }

  /** The last entry, or an empty one with its term if it was compacted. */
  @Override
  public @Nullable Indexed<RaftLogEntry> getLastEntry() {
    return log.last() == 0 ? null : log.read(log.last());
  }

  @Override
  public long getNextIndex() {
    return log.last() + 1;
  }

  @Override
  @SuppressWarnings("unchecked") // it is the entry that was given
  public <T extends RaftLogEntry> Indexed<T> append(T entry) {
    return (Indexed<T>) log.append(entry);
  }

  @Override
  public void append(Indexed<RaftLogEntry> entry) {
    var _ = log.append(entry.entry());
  }

  @Override
  public void commit(long index) {
    log.commit(index);
  }

  /**
   * Does nothing. Atomix would drop a follower's acknowledged entries when an append starts at the
   * leader's first entry; each entry is compared anyway.
   */
  @Override
  public void reset(long index) {}

  @Override
  public void truncate(long index) {
    log.truncate(index);
  }

  @Override
  public void flush() {
    log.sync();
  }

  @Override
  public void close() {}
}
